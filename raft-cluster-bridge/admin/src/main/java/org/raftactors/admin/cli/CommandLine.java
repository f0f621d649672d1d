package org.raftactors.admin.cli;

import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arguments of a command in any order: names with a value, names alone, and some without name.
 */
final class CommandLine {

  private final Map<String, String> given = new HashMap<>();
  private final Set<String> flags = new HashSet<>();
  private final List<String> operands = new ArrayList<>();

  /** Reads the arguments of a command that takes those of some names. */
  CommandLine(String command, List<String> arguments, Set<String> names) {
    this(command, arguments, names, Set.of(), "");
  }

  /**
   * The same for a command that takes others, too.
   *
   * @param switches names of arguments that have no value
   * @param needed description of the one without a name; empty if there is none
   */
  CommandLine(
      String command,
      List<String> arguments,
      Set<String> names,
      Set<String> switches,
      String needed) {
    this(command, arguments, names, switches, needed, needed.isEmpty() ? 0 : 1);
    if (!needed.isEmpty() && operand().isEmpty()) {
      throw new BadArgumentException(command + " needs " + needed);
    }
  }

  /**
   * The same with any number of arguments without a name, up to a limit.
   *
   * @param needed description of these
   */
  CommandLine(
      String command,
      List<String> arguments,
      Set<String> names,
      Set<String> switches,
      String needed,
      int most) {
    for (Iterator<String> left = arguments.iterator(); left.hasNext(); ) {
      String typed = left.next();
      String argument = typed.startsWith("-") ? typed.stripTrailing() : typed;
      if (argument.equals("--") && operands.size() < most && left.hasNext()) {
        operands.add(left.next());
      } else if (switches.contains(argument)) {
        flags.add(argument);
      } else if (names.contains(argument)) {
        if (!left.hasNext()) {
          throw new BadArgumentException(argument + " needs a value");
        } else if (given.put(argument, withoutLineEnd(left.next())) != null) {
          throw new BadArgumentException(argument + " is given twice");
        }
      } else if (needed.isEmpty() || argument.startsWith("-")) {
        throw new BadArgumentException("'" + argument + "' is not an argument of " + command);
      } else if (operands.size() == most) {
        throw new BadArgumentException(
            "%s takes %s, but there are '%s' and '%s'"
                .formatted(command, needed, String.join("', '", operands), argument));
      } else {
        operands.add(argument);
      }
    }
  }

  /**
   * Removes the carriage return that a script with Windows line ends leaves in an argument. A file
   * that already has such a name is still found.
   */
  private static String withoutLineEnd(String value) {
    return value.endsWith("\r") && !new File(value).exists()
        ? value.substring(0, value.length() - 1)
        : value;
  }

  /** The argument without a name. */
  String operand() {
    return operands.isEmpty() ? "" : operands.get(0);
  }

  List<String> operands() {
    return operands;
  }

  /** Reads a partition, such as 3 or p3. */
  static long partition(String value) {
    return number("the partition", value.strip().replaceFirst("^p(?=[0-9]+$)", ""));
  }

  boolean has(String name) {
    return given.containsKey(name) || flags.contains(name);
  }

  String text(String name) {
    String value = given.get(name);
    if (value == null) {
      throw new BadArgumentException(name + " is missing");
    }
    return value;
  }

  long number(String name) {
    return number(name, text(name));
  }

  static long number(String name, String value) {
    if (!value.strip().matches("[0-9]{1,18}")) {
      throw new BadArgumentException(name + " is '" + value + "', but must be a number");
    }
    return Long.parseLong(value.strip());
  }

  Duration duration(String name) {
    String value = text(name);
    Matcher parts = Pattern.compile("([1-9][0-9]{0,5}) ?([smhd])").matcher(value);
    if (!parts.matches()) {
      throw new BadArgumentException(
          name + " is '" + value + "', but must be a time above 0, such as 30s, 15m, 2h or 1d");
    }
    return Duration.parse((value.endsWith("d") ? "P" : "PT") + parts.group(1) + parts.group(2));
  }

  /** Reads a time in which a number without a unit means seconds. */
  Duration secondsOrDuration(String name) {
    return text(name).matches("[0-9]+") ? Duration.ofSeconds(number(name)) : duration(name);
  }

  Path path(String name) {
    if (text(name).equals("-")) {
      throw new BadArgumentException(
          name
              + " is '-', but must name a file or directory: standard input and output cannot be"
              + " used. Write ./- for a file of that name");
    }
    return path(name, text(name));
  }

  static Path path(String name, String value) {
    try {
      if (!value.isBlank()) {
        return Path.of(withoutLineEnd(value)).toAbsolutePath().normalize();
      }
    } catch (InvalidPathException e) {
      throw new BadArgumentException(name + " is '" + value + "': " + e.getReason());
    }
    throw new BadArgumentException(name + " is '" + value + "', but must be a path");
  }
}
