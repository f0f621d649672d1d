<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- The examples and the program that publishes are command-line programs: they talk to a terminal. -->
  <suppress id="console" files="[/\\]examples[/\\]|[/\\]Publish\.java$"/>
</suppressions>
