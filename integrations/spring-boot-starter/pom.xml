<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.muster</groupId>
    <artifactId>muster</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>muster-spring-boot-starter</artifactId>
  <name>Muster :: spring-boot-starter</name>
  <description>Makes a Spring Boot application a member of a cluster.</description>

  <properties>
    <api.jar.phase>package</api.jar.phase>
    <api.sources>src/main/java</api.sources>
    <!-- the lowest supported version, as in testing/consumers/src/spring-boot -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <!-- as in testing/consumers/src/spring-boot-4 -->
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
  </properties>

  <!-- Nothing here reaches the application: it has chosen its Spring Boot, and one of Muster's artifacts, already. -->
  <dependencies>
    <!-- the application brings this, muster-voter or muster-embedded -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>muster-broker-agent</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- health, for applications that have the actuator -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <version>${spring-boot.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- annotations on the actuator's classes; javac warns without them -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <version>2.21</version>
      <scope>provided</scope>
    </dependency>
    <!-- health for Spring Boot 4, where it is in a jar of its own -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <version>${spring-boot-4.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- the tests form a cluster of one, which needs a voter -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>muster-voter</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- processes and fake ownerships -->
    <dependency>
      <groupId>io.muster</groupId>
      <artifactId>muster-harness</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- application contexts for tests -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- for applications that name leader roles -->
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>6.5.10</version>
      <scope>provided</scope>
    </dependency>
    <!-- beans that get the member by @Inject or @Resource -->
    <dependency>
      <groupId>jakarta.inject</groupId>
      <artifactId>jakarta.inject-api</artifactId>
      <version>2.0.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.annotation</groupId>
      <artifactId>jakarta.annotation-api</artifactId>
      <version>2.1.1</version>
      <scope>test</scope>
    </dependency>
    <!-- reads the application.yaml of the docs -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>2.4</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- the tests run with Spring Boot 3; testing/consumers/src/spring-boot-4 runs with 4 -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>
            <classpathDependencyExclude>org.springframework.boot:spring-boot-health</classpathDependencyExclude>
          </classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
