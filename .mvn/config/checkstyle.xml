<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- A few limits that keep files readable, all of them fatal. The formatter takes care of the rest. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <module name="SuppressionFilter">
    <property name="file" value="${checkstyle.suppressions.file}"/>
    <property name="optional" value="true"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
    <property name="message" value="Finish it, or open an issue: no to-do marks on main."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="Thread\.sleep"/>
    <property name="message" value="Await a condition with a deadline instead of sleeping."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="RegexpSingleline">
    <property name="id" value="console"/>
    <property name="format" value="System\.(out|err)\.|printStackTrace"/>
    <property name="message" value="Log it, or let it fail: only command-line programs print."/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
      <property name="countEmpty" value="false"/>
    </module>
    <module name="NestedIfDepth">
      <property name="max" value="3"/>
    </module>
    <!-- follower_rejectsProposals, or follower_rejectsProposals_whileItRestores: no article, and the condition last. -->
    <module name="MatchXpath">
      <property name="query" value="//METHOD_DEF[MODIFIERS/ANNOTATION/IDENT[@text = ('Test', 'ParameterizedTest', 'RepeatedTest', 'TestFactory', 'TestTemplate')]]/IDENT[not(matches(@text, '^[a-z][A-Za-z0-9]*_[a-z][A-Za-z0-9]*(_(when|while|after|before|until|unless|if|once|with|without|in|on|at|by|for|from|of|over|across|within|during|between|behind|beyond|through|despite|where|whether|however|as)[A-Z][A-Za-z0-9]*)?$')) or matches(@text, '^([^_]*_)?(when|while|after|before|until|unless|if|with|without|in|on|at)([A-Z_]|$)') or matches(@text, '^(a|an|the|it|what|who|whoever)[A-Z_]')]"/>
      <message key="matchxpath.match" value="Name the test subject_doesWhat or subject_doesWhat_whenCondition, as in follower_rejectsProposals_whileItRestores."/>
    </module>
    <module name="AvoidStarImport"/>
    <module name="MissingSwitchDefault"/>
    <module name="NeedBraces"/>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
  </module>
</module>
