<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs Greeter.java: mvn -q -f examples/grpc-json compile exec:java -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.weir.examples</groupId>
  <artifactId>grpc-json</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <exec.mainClass>Greeter</exec.mainClass>
    <exec.arguments>50051,${project.basedir}/greeter.pb</exec.arguments>
  </properties>
  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><version>1.86.0</version></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>1.86.0</version></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>4.37.1</version></dependency>
  </dependencies>
  <build>
    <directory>${java.io.tmpdir}/weir-example-grpc-json</directory>
    <sourceDirectory>${project.basedir}</sourceDirectory>
    <plugins>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
    </plugins>
  </build>
</project>
