<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.weir</groupId><artifactId>weir-policies</artifactId><version>0.5.0</version></parent>
  <artifactId>weir-policy-graphql</artifactId>
  <name>Weir policy graphql</name>
  <dependencies>
    <dependency>
      <groupId>com.graphql-java</groupId>
      <artifactId>graphql-java</artifactId>
      <exclusions>
        <exclusion><groupId>com.graphql-java</groupId><artifactId>java-dataloader</artifactId></exclusion>
        <exclusion><groupId>org.reactivestreams</groupId><artifactId>reactive-streams</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
  </dependencies>
</project>
