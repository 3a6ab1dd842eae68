<?xml version="1.0" encoding="UTF-8"?>
<!-- RocksDB's jar has native libraries for 15 platforms, and no smaller one has Linux on ARM. This copy keeps those for Linux and macOS on x86-64 and ARM. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>rocksdb</id>
  <formats><format>jar</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <includes><include>org.rocksdb:rocksdbjni</include></includes>
      <useProjectArtifact>false</useProjectArtifact>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>org/**</include>
          <include>*-linux64*.so</include>
          <include>*-linux-aarch64*.so</include>
          <include>*-osx-*</include>
        </includes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
