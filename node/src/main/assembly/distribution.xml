<?xml version="1.0" encoding="UTF-8"?>
<!-- The folder that the launcher uses in a checkout. packaging/build.sh makes the packages from it. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats><format>dir</format></formats>
  <baseDirectory>weir-${project.version}</baseDirectory>
  <files>
    <file><source>${project.basedir}/../weir</source><fileMode>0755</fileMode></file>
    <file><source>${project.basedir}/../README.md</source></file>
    <file><source>${project.basedir}/../CHANGELOG.md</source></file>
    <file><source>${project.basedir}/../SECURITY.md</source></file>
    <file><source>${project.basedir}/../CONTRIBUTING.md</source></file>
    <file><source>${project.build.directory}/rocksdbjni-${rocksdb.version}.jar</source><outputDirectory>lib</outputDirectory></file>
  </files>
  <fileSets>
    <fileSet><directory>${project.basedir}/src/main/dist/jvm</directory><outputDirectory>jvm</outputDirectory></fileSet>
    <fileSet><directory>${project.basedir}/../examples</directory><outputDirectory>examples</outputDirectory></fileSet>
    <fileSet><directory>${project.basedir}/../docs</directory><outputDirectory>docs</outputDirectory></fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet><outputDirectory>lib</outputDirectory><scope>runtime</scope><excludes><exclude>org.rocksdb:rocksdbjni</exclude></excludes></dependencySet>
  </dependencySets>
</assembly>
