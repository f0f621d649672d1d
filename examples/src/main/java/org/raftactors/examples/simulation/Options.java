package org.raftactors.examples.simulation;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.ProgramOptions.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command line of simulate.
 *
 * @param schedules maximum number of schedules
 * @param seed of the series
 * @param from the number of the first schedule
 * @param seconds after which no further schedule begins
 * @param replay the seed of the only schedule that is played, or null
 */
record Options(long schedules, long seed, long from, long seconds, @Nullable Long replay) {

  static String help() {
    return ProgramOptions.help(new Builder(), Options.class);
  }

  static Options parse(String... arguments) {
    Builder builder = new Builder();
    ProgramOptions.parse(builder, List.of(arguments));
    return new Options(
        builder.schedules, builder.seed, builder.from, builder.seconds, builder.replay);
  }

  @Command(name = "simulate")
  static final class Builder {
    @Option(names = "--schedules", paramLabel = "N")
    @Range(min = 1)
    long schedules = 1_000;

    @Option(names = "--seed", paramLabel = "SEED")
    @Range
    long seed = 1;

    @Option(names = "--from", paramLabel = "N")
    @Range(min = 0)
    long from;

    @Option(names = "--seconds", paramLabel = "N")
    @Range(min = 1)
    long seconds = Integer.MAX_VALUE;

    @Option(names = "--replay", paramLabel = "SEED")
    @Range
    @Nullable Long replay;
  }
}
