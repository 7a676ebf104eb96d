# mvn -B package && docker build -t shop:1 .
FROM eclipse-temurin:21-jre
WORKDIR /app
COPY target/shop.jar .
USER 10001:10001
ENTRYPOINT ["java", "-jar", "shop.jar"]
