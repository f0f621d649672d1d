package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.commands.recording.Changes.OutcomeTooLargeException;

/**
 * Nothing is sent or stored under the name of its class, so that a class can move. The binary
 * messages of {@code RaftSerializer} have short names of their own.
 */
@Tag("long")
class StableNamesTest {

  private static final Config DEFAULTS = ConfigFactory.defaultReference();

  private static final JavaClasses LIBRARY =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("/target/test-"))
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location -> !location.contains("org/raftactors/examples/"))
          .importPackages("org.raftactors");

  @Test
  void everyMessageAndRecord_hasAPermanentName() {
    List<String> bound =
        DEFAULTS.getObject("pekko.actor.serialization-bindings").unwrapped().entrySet().stream()
            .filter(binding -> binding.getValue().toString().startsWith("raft-actors-"))
            .map(Map.Entry::getKey)
            .toList();
    List<String> messages =
        LIBRARY.stream()
            .filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
            .filter(type -> bound.stream().anyMatch(type::isAssignableTo))
            .map(JavaClass::getName)
            .filter(name -> !name.endsWith(".ArchiveMessage$Tick")) // An actor's own timer.
            .toList();

    assertThat(DEFAULTS.getObject("raft-actors.cbor-names").unwrapped().values())
        .as("each class has one entry in raft-actors.cbor-names of its module's reference.conf")
        .containsExactlyInAnyOrderElementsOf(messages);
  }

  @Test
  void noValueInsideAMessage_namesItsClass() {
    var byClass = Set.of(JsonTypeInfo.Id.CLASS, JsonTypeInfo.Id.MINIMAL_CLASS);
    List<JsonTypeInfo.Id> ids =
        LIBRARY.stream()
            .<HasAnnotations<?>>flatMap(
                type -> Stream.concat(Stream.of(type), type.getMembers().stream()))
            .flatMap(each -> each.tryGetAnnotationOfType(JsonTypeInfo.class).stream())
            .map(JsonTypeInfo::use)
            .toList();

    assertThat(ids).isNotEmpty().doesNotContainAnyElementsOf(byClass);
  }

  /**
   * The names of other exceptions are only shown to people. A search and replace misses the parts.
   */
  @Test
  void exceptionsThatOtherNodesRecognize_keepTheirNames() {
    assertThat(OutcomeTooLargeException.STORED_NAME.split("\\.", -1))
        .as("the history compares this name with those in the log")
        .containsExactly("org", "raftactors", "recording", "Changes$OutcomeTooLargeException");
    assertThat(CodecException.class.getName().split("\\.", -1))
        .as("CallRules compares this name with those in the facts of other nodes")
        .containsExactly("org", "raftactors", "codec", "CodecException");
  }
}
