package org.raftactors.admin.internal.commandline;

import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListResourceBundle;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.ShellWord;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Sets picocli up for the spellings, the error messages and the help of this project. */
public final class CommandLines {

  /** Ends the options for picocli. No argument can be equal to it. */
  private static final String END_OF_OPTIONS = "\0" + UUID.randomUUID();

  private CommandLines() {}

  /**
   * Gives a program and its commands their help.
   *
   * @param program with all its commands
   * @param owner the class beside which a properties file of the same name holds the texts
   * @return the program
   */
  public static CommandLine describe(CommandLine program, Class<?> owner) {
    ResourceBundle texts = ResourceBundle.getBundle(owner.getName());
    // Picocli expects the program's name in front of each key that is not for all commands.
    String prefix = program.getCommandName() + ".";
    return program.setResourceBundle(
        new ListResourceBundle() {
          @Override
          protected Object[][] getContents() {
            return texts.keySet().stream()
                .map(k -> new Object[] {k.contains(".") ? prefix + k : k, texts.getString(k)})
                .toArray(Object[][]::new);
          }
        });
  }

  /**
   * Returns the help of a command, which cannot parse a command line afterwards.
   *
   * @param command whose program has been described
   * @return lines for a terminal
   */
  public static String help(CommandLine command) {
    CommandSpec spec = command.setSeparator(" ").getCommandSpec();
    spec.usageMessage()
        .sortOptions(false)
        .sortSynopsis(false)
        .longOptionsMaxWidth(26)
        .descriptionHeading("%n")
        .optionListHeading("%nOptions:%n")
        .commandListHeading("%nCommands:%n")
        .exitCodeListHeading(spec.parent() == null ? "%nExit status:%n" : "");
    // The description explains the operands, and the list of commands shows only its beginning.
    command.getHelpSectionMap().remove("parameterList");
    for (CommandLine each : command.getSubcommands().values()) {
      var usage = each.getCommandSpec().usageMessage();
      usage.header(usage.description()[0].split("%n", 2)[0].lines().findFirst().orElseThrow());
    }
    ResourceBundle texts = spec.resourceBundle();
    if (spec.parent() == null && texts != null && texts.containsKey("groups")) {
      spec.usageMessage().commandListHeading("");
      command
          .getHelpSectionMap()
          .put("commandList", help -> grouped(help, texts.getString("groups")));
    }
    return command.getUsageMessage(CommandLine.Help.Ansi.OFF);
  }

  /** Lists the commands by task. The commands that a program has added come last. */
  private static String grouped(CommandLine.Help help, String groups) {
    Map<String, CommandLine.Help> left = new LinkedHashMap<>(help.subcommands());
    String all = groups + ";Commands of this program: " + String.join(" ", left.keySet());
    StringBuilder text = new StringBuilder();
    for (String group : all.split(";", -1)) {
      String[] titleAndNames = group.split(": ", 2);
      Map<String, CommandLine.Help> own = new LinkedHashMap<>();
      for (String name : titleAndNames[1].split(" ", -1)) {
        own.computeIfAbsent(name, left::remove);
      }
      if (!own.isEmpty()) {
        text.append("%n%s:%n%s".formatted(titleAndNames[0], help.commandList(own)));
      }
    }
    return text.toString();
  }

  /**
   * Parses the arguments of one command. A converter reports a wrong value with a {@link
   * BadArgumentException} whose message lacks only the name of the argument at its beginning.
   *
   * @param command without regard to its subcommands
   * @param arguments those after the name of the command
   * @return what picocli has matched
   * @throws BadArgumentException if the arguments are wrong
   */
  public static ParseResult parse(CommandLine command, List<String> arguments) {
    CommandSpec spec = command.getCommandSpec();
    List<String> words = new ArrayList<>();
    List<String> operands = new ArrayList<>();
    String label =
        spec.positionalParameters().stream().map(ArgSpec::paramLabel).findFirst().orElse("");
    // Unlike picocli, we accept a flag twice, and -- protects only the next argument.
    for (Iterator<String> left = arguments.iterator(); left.hasNext(); ) {
      String word = left.next();
      String[] parts = word.split("=", 2);
      OptionSpec option = spec.optionsMap().get(word.stripTrailing());
      if (option != null && option.arity().max() == 0) {
        words.remove(option.longestName());
        words.add(option.longestName());
      } else if (option != null && !left.hasNext()) {
        throw new BadArgumentException(option.longestName() + " needs a value");
      } else if (option != null) {
        words.add(option.longestName() + "=" + asMeant(option, left.next()));
      } else if (word.stripTrailing().equals("--") && left.hasNext()) {
        operands.add(isExact(label) ? exact(left.next()) : left.next());
      } else if (word.startsWith("-") && takesValue(spec.optionsMap().get(parts[0]))) {
        OptionSpec named = spec.findOption(parts[0]);
        words.add(named.longestName() + "=" + asMeant(named, parts[1]));
      } else if (isOperand(word, label)) {
        operands.add(label.equals("NODE") ? word.strip() : isExact(label) ? exact(word) : word);
      } else {
        throw new BadArgumentException(
            "'%s' is not an argument of %s%s"
                .formatted(
                    withoutValue(word),
                    name(spec),
                    isExact(label) ? ". If it is the " + label + ", write -- in front of it" : ""));
      }
    }
    words.add(END_OF_OPTIONS);
    words.addAll(operands);
    for (CommandSpec step = spec; step.parent() != null; step = step.parent()) {
      words.add(0, step.name());
      // A step of recover does not need the options that recover alone needs.
      List.copyOf(step.parent().options()).forEach(step.parent()::remove);
    }
    try {
      return spec.root()
          .commandLine()
          .setExpandAtFiles(false)
          .setTrimQuotes(false)
          .setAllowOptionsAsOptionParameters(true)
          .setAllowSubcommandsAsOptionParameters(true)
          .setEndOfOptionsDelimiter(END_OF_OPTIONS)
          .parseArgs(words.toArray(String[]::new));
    } catch (ParameterException e) {
      throw new BadArgumentException(explain(e, spec, operands));
    }
  }

  /**
   * Shortens an unknown option for a message, because it may be {@code --token=SECRET}.
   *
   * @param word as it was typed
   * @return an option without its value, and any other word as it is
   */
  public static String withoutValue(String word) {
    return word.replaceFirst("(?s)^(-[^=]*=).+", "$1...");
  }

  /**
   * Removes the carriage return that a script with Windows line ends leaves in an argument. A file
   * that already has such a name is still found.
   *
   * @param value as it was typed
   * @return as it was meant
   */
  public static String withoutLineEnd(String value) {
    return value.endsWith("\r") && !new File(value).exists()
        ? value.substring(0, value.length() - 1)
        : value;
  }

  /**
   * Tells whether the arguments with a label are keys, names or ids.
   *
   * @param label of an option or an operand
   * @return true if each character of such an argument counts
   */
  public static boolean isExact(String label) {
    return label.matches("KEY|NAME|ID");
  }

  /**
   * Reads a key, a name or an id that was pasted in the form of a {@link ShellWord}.
   *
   * @param argument as the process has received it
   * @return the text that it names
   */
  public static String exact(String argument) {
    // The escapes of a word stand for UTF-8, also in a locale that has one byte for each letter.
    String encoding = System.getProperty("sun.jnu.encoding", "");
    if (encoding.startsWith("ISO-8859-")
        && Charset.forName(encoding).newEncoder().canEncode(argument)) {
      String text =
          new String(argument.getBytes(Charset.forName(encoding)), StandardCharsets.UTF_8);
      return ShellWord.read(text.contains("\uFFFD") ? argument : text);
    }
    return ShellWord.read(argument);
  }

  /**
   * Tells whether an option ignores the line end of a script from Windows. Every character of a key
   * counts, because the key without it may exist, too. But an optional {@code --key} only selects a
   * partition, and neither reads nor changes that key.
   *
   * @param option has a value
   * @return false if a carriage return at the end belongs to the value
   */
  public static boolean ignoresLineEnd(OptionSpec option) {
    return !option.paramLabel().equals("KEY")
        || (option.longestName().equals("--key") && !option.required());
  }

  private static String asMeant(OptionSpec option, String value) {
    String whole = ignoresLineEnd(option) ? withoutLineEnd(value) : value;
    return isExact(option.paramLabel()) ? exact(whole) : whole;
  }

  /**
   * A key such as -5 needs no -- in front of it. A name does, or a typing error could create it.
   */
  private static boolean isOperand(String word, String label) {
    return word.startsWith("-")
        ? label.matches("KEY|ID") && !word.matches("(?s)--([a-z].*)?")
        : !label.isEmpty();
  }

  private static boolean takesValue(@Nullable OptionSpec option) {
    return option != null && option.arity().max() > 0;
  }

  private static String explain(ParameterException e, CommandSpec spec, List<String> operands) {
    var texts = spec.usageMessage().messages();
    var declared = spec.positionalParameters();
    String usual = declared.isEmpty() ? "no operand" : "one " + declared.get(0).paramLabel();
    String wanted = texts == null ? usual : texts.getString("operands", usual);
    if (e.getCause() instanceof BadArgumentException refusal) {
      return name(e.getArgSpec()) + refusal.getMessage();
    } else if (e instanceof OverwrittenOptionException twice) {
      return name(twice.getOverwritten()) + " is given twice";
    } else if (e instanceof MissingParameterException missing
        && missing.getMissing().get(0).group() == null) {
      ArgSpec first = missing.getMissing().get(0);
      return first.isOption() ? name(first) + " is missing" : name(spec) + " needs " + wanted;
    } else if (e instanceof UnmatchedArgumentException) {
      return "%s takes %s, but there are '%s'"
          .formatted(name(spec), wanted, String.join("' and '", operands));
    }
    return String.valueOf(e.getMessage());
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  private static String name(CommandSpec command) {
    return command
        .qualifiedName()
        .substring(command.parent() == null ? 0 : command.root().name().length() + 1);
  }
}
