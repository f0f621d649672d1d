package org.raftactors.internal.support.security;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is made of files, and made again when they change. Files count once two looks have
 * found the same content, since they are seldom replaced in one step. Bad ones leave the value as
 * it is. One thread at a time refreshes; any reads.
 *
 * @param <T> the value
 */
final class WatchedFiles<T> implements Supplier<T> {

  /** Makes the value, or throws {@link IllegalArgumentException}. */
  interface Parser<T> {
    T parse(List<TextFile> files, @Nullable T previous);
  }

  private static final Logger logger = LoggerFactory.getLogger(NodeSecurity.class);

  private final Parser<T> parser;
  private List<TextFile> taken;
  private List<TextFile> seen;
  private volatile T value;
  private volatile String problem = "";

  WatchedFiles(Config config, List<String> settings, Parser<T> parser) {
    this.parser = parser;
    for (String setting : settings) {
      if (!NodeSecurity.isSet(config, setting)) {
        throw new IllegalArgumentException(setting + " is empty, but must name a file");
      }
    }
    taken = settings.stream().map(key -> TextFile.read(key, config.getString(key))).toList();
    seen = taken;
    value = parser.parse(taken, null);
  }

  @Override
  public T get() {
    return value;
  }

  Optional<String> problem() {
    return Optional.of(problem).filter(text -> !text.isEmpty());
  }

  /** Tries bad files again each time: a certificate may not have been valid yet. */
  void refresh() {
    List<TextFile> before = seen;
    try {
      seen = taken.stream().map(file -> TextFile.read(file.setting(), file.path())).toList();
      if (seen.equals(taken)) {
        problem = "";
      } else if (seen.equals(before)) {
        value = parser.parse(seen, value);
        logger.info(
            "new files are in use: {}",
            seen.stream().filter(file -> !taken.contains(file)).toList());
        taken = seen;
        problem = "";
      }
    } catch (IllegalArgumentException e) {
      String found = "new files are not taken, the old content stays in use: " + e.getMessage();
      if (!found.equals(problem)) {
        logger.error("{}", found);
      }
      problem = found;
    }
  }
}
