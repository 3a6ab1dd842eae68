<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir-core</artifactId><version>0.8.0</version></parent>
  <artifactId>weir-core-control</artifactId>
  <name>Weir control</name>
  <description>The admin API, revisions, consumers and usage, and the interface of features</description>
  <dependencies>
    <dependency><groupId>io.weir</groupId><artifactId>weir-core-cluster</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_${scala.binary}</artifactId></dependency>
    <!-- Only the health checks are used. The routes would need spray-json. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-management_${scala.binary}</artifactId><version>${pekko-management.version}</version>
      <exclusions><exclusion><groupId>org.apache.pekko</groupId><artifactId>pekko-http-spray-json_${scala.binary}</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-management-cluster-http_${scala.binary}</artifactId><version>${pekko-management.version}</version>
      <exclusions><exclusion><groupId>org.apache.pekko</groupId><artifactId>pekko-http-spray-json_${scala.binary}</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>com.datadoghq</groupId><artifactId>sketches-java</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>libraries-of-pages</id>
            <phase>generate-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>node</executable>
              <arguments>
                <argument>src/main/js/build.mjs</argument>
                <argument>${project.build.directory}/npm</argument>
                <argument>${project.build.outputDirectory}/io/weir/node/admin/ui/vendor</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- A build that compiles no tests has no test jars. -->
      <id>test-helpers</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.weir</groupId><artifactId>weir-policy-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-log</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.weir</groupId><artifactId>weir-core-cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
