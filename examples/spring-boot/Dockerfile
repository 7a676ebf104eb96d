# mvn -B package && docker build -t shop:1 .
FROM eclipse-temurin:25-jre
WORKDIR /app
RUN --mount=target=/build bash /build/class-archive.sh /build/target/shop.jar
USER 10001:10001
ENTRYPOINT ["java", "-XX:SharedArchiveFile=classes.jsa", "-jar", "shop.jar"]
