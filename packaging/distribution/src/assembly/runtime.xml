<?xml version="1.0" encoding="UTF-8"?>
<!-- The part of the distribution that the muster command needs to run. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 http://maven.apache.org/xsd/component-2.2.0.xsd">
  <fileSets>
    <fileSet>
      <directory>src/dist</directory>
      <outputDirectory>.</outputDirectory>
      <excludes>
        <exclude>bin/**</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>src/dist/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${quorum.jar}</source>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <scope>runtime</scope>
      <useProjectArtifact>false</useProjectArtifact>
      <excludes>
        <!-- inside muster-broker-agent -->
        <exclude>io.smallrye.config:*</exclude>
        <exclude>io.smallrye.common:*</exclude>
        <exclude>org.jboss.logging:*</exclude>
        <exclude>org.eclipse.microprofile.config:*</exclude>
        <exclude>io.micrometer:micrometer-registry-prometheus</exclude>
        <exclude>io.prometheus:*</exclude>
        <!-- inside muster-netty -->
        <exclude>io.grpc:grpc-netty</exclude>
        <exclude>io.netty:*</exclude>
        <exclude>org.jctools:*</exclude>
        <!-- inside muster-quorum-with-ratis -->
        <exclude>io.muster:muster-quorum</exclude>
        <exclude>org.apache.ratis:*</exclude>
      </excludes>
    </dependencySet>
  </dependencySets>
</component>
