package org.raftactors.examples;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.admin.internal.commandline.CommandLines;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Has picocli fill the fields of a program's options. Of a repeated option, the last value counts.
 */
public final class ProgramOptions {

  /** The values that an option with a whole number accepts. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.FIELD)
  public @interface Range {
    /** Returns the smallest value. */
    long min() default Long.MIN_VALUE;

    /** Returns the largest value. */
    long max() default Long.MAX_VALUE;
  }

  private ProgramOptions() {}

  /**
   * Fills the annotated fields of an object.
   *
   * @return the names of the options that were given
   * @throws IllegalArgumentException naming the option, the value and the rule
   */
  public static List<String> parse(Object options, List<String> arguments) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(options);
    for (OptionSpec option : List.copyOf(spec.options())) {
      Range range = ((Field) option.userObject()).getAnnotation(Range.class);
      if (range != null || option.type().isEnum()) {
        ITypeConverter<?> converter =
            text -> range == null ? word(text, option.type()) : number(text, range, option.type());
        spec.remove(option).addOption(option.toBuilder().converters(converter).build());
      }
    }
    return CommandLines.parse(new CommandLine(spec).setOverwrittenOptionsAllowed(true), arguments)
        .matchedOptions()
        .stream()
        .map(OptionSpec::longestName)
        .toList();
  }

  /** Returns the help for new options, with the texts in the properties file of a class. */
  public static String help(Object options, Class<?> owner) {
    return CommandLines.help(CommandLines.describe(new CommandLine(options), owner));
  }

  /** Spells a constant as on a command line. */
  public static String wordOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static Number number(String text, Range range, Class<?> type) {
    try {
      long number = Long.parseLong(text);
      if (number >= range.min() && number <= range.max()) {
        return type == int.class ? (Number) Math.toIntExact(number) : (Number) number;
      }
    } catch (NumberFormatException e) {
      // The message below covers this case, too.
    }
    throw refusal(
        text,
        "a number"
            + (range.min() == Long.MIN_VALUE ? "" : " from " + range.min())
            + (range.max() == Long.MAX_VALUE ? "" : " to " + range.max()));
  }

  private static Object word(String text, Class<?> type) {
    List<String> words =
        Stream.of(type.getEnumConstants()).map(each -> wordOf((Enum<?>) each)).toList();
    if (!words.contains(text)) {
      throw refusal(text, String.join(", ", words).replaceFirst(", (\\w+)$", " or $1"));
    }
    return type.getEnumConstants()[words.indexOf(text)];
  }

  private static BadArgumentException refusal(String text, String rule) {
    return new BadArgumentException(" is '" + text + "', but must be " + rule);
  }
}
