<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- The examples, the program that publishes and the application of a test are command-line programs: they talk to a terminal. -->
  <suppress id="console" files="[/\\]examples[/\\]|[/\\](Publish|Ordinary)\.java$"/>
</suppressions>
