package org.raftactors;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Compiles one class for each form in which users write them, with one field for each given type.
 * Each class has the static methods {@code of(Object[])} and {@code values(Object)}.
 */
final class ClassForms {

  private static final String CONSTRUCTOR = "new NAME(<<(TYPE) v[#]|,>>)";
  private static final String GETTERS = "<<public TYPE getF#() { return f#; }|>>";
  private static final String SETTERS = "<<public void setF#(TYPE v) { f# = v; }|>>" + GETTERS;
  private static final String BY_SETTERS = "new NAME(); <<it.setF#((TYPE) v[#])|;>>";
  private static final String BY_FIELDS = "new NAME(); <<it.f# = (TYPE) v[#]|;>>";
  private static final String FINAL_FIELDS =
      "<<private final TYPE f#;|>>" + GETTERS + "NAME(<<TYPE f#|,>>) { <<this.f# = f#;|>> }";

  /**
   * The source of one form. {@code <<text|separator>>} repeats a text for each field, with its
   * number for {@code #}.
   */
  enum Form {
    RECORD("record NAME(<<TYPE f#|,>>) {", CONSTRUCTOR, "f#()"),
    SEALED_RECORD("record NAME(<<TYPE f#|,>>) implements Sealed {", CONSTRUCTOR, "f#()"),
    CONSTRUCTOR_AND_GETTERS(
        "class NAME { " + FINAL_FIELDS.replace("NAME(", "@JsonCreator NAME("),
        CONSTRUCTOR,
        "getF#()"),
    SETTERS_AND_GETTERS("class NAME { <<private TYPE f#;|>>" + SETTERS, BY_SETTERS, "getF#()"),
    SEALED_CLASS(
        "final class NAME implements Sealed { <<private TYPE f#;|>>" + SETTERS,
        BY_SETTERS,
        "getF#()"),
    PREFIXED_FIELDS(
        "class NAME { <<private TYPE _f#; public TYPE getF#() { return _f#; }"
            + " public void setF#(TYPE v) { _f# = v; }|>>",
        BY_SETTERS,
        "getF#()"),
    INHERITED_SETTERS("class NAME extends SETTERS_AND_GETTERS {", BY_SETTERS, "getF#()"),
    PUBLIC_FIELDS("class NAME { <<public TYPE f#;|>>", BY_FIELDS, "f#"),
    ANNOTATED_FIELDS("class NAME { <<@JsonProperty(\"n#\") private TYPE f#;|>>", BY_FIELDS, "f#"),
    ONLY_GETTERS("class NAME { <<private TYPE f#;|>>" + GETTERS, BY_FIELDS, "getF#()"),
    FOR_THE_WEB(
        "@JsonIgnoreProperties(ignoreUnknown = true) class NAME { <<public TYPE f#;|>>"
            + " public boolean isDerived() { return true; }",
        BY_FIELDS,
        "f#"),
    BUILDER(
        "@JsonDeserialize(builder = NAME.Builder.class) class NAME { "
            + FINAL_FIELDS
            + " static class Builder { <<private TYPE f#; Builder withF#(TYPE v) { f# = v;"
            + " return this; }|>> NAME build() { return new NAME(<<f#|,>>); } }",
        CONSTRUCTOR,
        "getF#()");

    private final String beginning;
    private final String making;
    private final String reading;

    Form(String beginning, String making, String reading) {
      this.beginning = beginning;
      this.making = making;
      this.reading = reading;
    }

    private String source() {
      return """
      %s
        public static Object of(Object[] v) { NAME it = %s; return it; }
        public static Object[] values(Object it) { return new Object[] {<<((NAME) it).%s|,>>}; }
      }
      """
          .formatted(beginning, making, reading)
          .replace("NAME", name());
    }
  }

  private ClassForms() {}

  /** Returns the loader of the classes, which have the names of their forms. */
  static URLClassLoader compile(List<String> types, Path folder) throws IOException {
    String source =
        """
        import com.fasterxml.jackson.annotation.*;
        import com.fasterxml.jackson.databind.annotation.*;
        import java.math.*;
        import java.time.*;
        import java.util.*;
        sealed interface Sealed {}
        """
            + Stream.of(Form.values()).map(it -> repeated(it.source(), types)).collect(joining());
    String file = Files.writeString(folder.resolve("Forms.java"), source).toString();
    var errors = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, "-parameters", "-proc:none", "-d", folder.toString(), file);
    assertThat(code).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    return new URLClassLoader(
        new URL[] {folder.toUri().toURL()}, ClassForms.class.getClassLoader());
  }

  private static String repeated(String source, List<String> types) {
    return Pattern.compile("<<(.*?)\\|(.?)>>")
        .matcher(source)
        .replaceAll(
            part ->
                IntStream.range(0, types.size())
                    .mapToObj(i -> part.group(1).replace("#", "" + i).replace("TYPE", types.get(i)))
                    .collect(joining(part.group(2))));
  }
}
