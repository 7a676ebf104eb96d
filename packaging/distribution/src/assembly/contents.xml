<?xml version="1.0" encoding="UTF-8"?>
<!-- What the distribution holds besides runtime.xml; directory.xml and archive.xml say in which form. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 http://maven.apache.org/xsd/component-2.2.0.xsd">
  <fileSets>
    <fileSet>
      <directory>../../docs</directory>
      <outputDirectory>docs</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>../../examples</directory>
      <outputDirectory>examples</outputDirectory>
      <excludes>
        <exclude>*/target/**</exclude>
        <exclude>*/run.sh</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>../../examples</directory>
      <outputDirectory>examples</outputDirectory>
      <includes>
        <include>*/run.sh</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>../..</directory>
      <outputDirectory>.</outputDirectory>
      <includes>
        <include>*.md</include>
        <include>LICENSE</include>
        <include>NOTICE</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>target/licenses</directory>
      <outputDirectory>.</outputDirectory>
    </fileSet>
    <fileSet>
      <directory>target/manual</directory>
      <outputDirectory>.</outputDirectory>
    </fileSet>
    <!-- the testkit depends on the whole API, so its javadoc is complete -->
    <fileSet>
      <directory>../../testing/testkit/target/reports/apidocs</directory>
      <outputDirectory>site/api</outputDirectory>
    </fileSet>
  </fileSets>
</component>
