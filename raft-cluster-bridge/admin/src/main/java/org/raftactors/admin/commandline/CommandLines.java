package org.raftactors.admin.commandline;

import java.io.File;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListResourceBundle;
import java.util.Map;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;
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

  /** Ends the options for picocli. No argument of a process can contain this character. */
  private static final String END_OF_OPTIONS = "\0";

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
    // Unlike picocli, we accept a flag twice, and -- protects only the next argument.
    for (Iterator<String> left = arguments.iterator(); left.hasNext(); ) {
      String word = left.next();
      OptionSpec option = spec.optionsMap().get(word.stripTrailing());
      if (option != null && option.arity().max() == 0) {
        words.remove(option.longestName());
        words.add(option.longestName());
      } else if (option != null && !left.hasNext()) {
        throw new BadArgumentException(option.longestName() + " needs a value");
      } else if (option != null) {
        words.add(option.longestName() + "=" + asMeant(option, left.next()));
      } else if (word.stripTrailing().equals("--") && left.hasNext()) {
        operands.add(left.next());
      } else if (!word.startsWith("-") && !spec.positionalParameters().isEmpty()) {
        boolean isNode = spec.positionalParameters().get(0).paramLabel().equals("NODE");
        operands.add(isNode ? word.strip() : word);
      } else if (takesValue(spec.optionsMap().get(word.split("=", 2)[0]))) {
        words.add(asMeant(spec.findOption(word.split("=", 2)[0]), word));
      } else {
        throw new BadArgumentException("'" + word + "' is not an argument of " + name(spec));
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
   * Every character of a key counts, because the key without it may exist, too. The option {@code
   * --key} only selects a partition, and released scripts rely on it to ignore a line end.
   */
  private static String asMeant(OptionSpec option, String value) {
    return option.paramLabel().equals("KEY") && !option.longestName().equals("--key")
        ? value
        : withoutLineEnd(value);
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
