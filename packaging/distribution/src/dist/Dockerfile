# An image of a node and the command line. In the unpacked archive: docker build -t muster .
FROM eclipse-temurin:25-jre
COPY bin /opt/muster/bin
COPY conf /opt/muster/conf
COPY lib /opt/muster/lib
RUN ln -s /opt/muster/bin/muster /usr/local/bin/muster
RUN install -d -o 10001 -g 10001 /var/lib/muster
RUN MUSTER_CDS=now /opt/muster/bin/muster --version
USER 10001:10001
VOLUME /var/lib/muster
EXPOSE 9090 9091 9093
ENTRYPOINT ["muster"]
CMD ["node", "-c", "/etc/muster/node.properties"]
