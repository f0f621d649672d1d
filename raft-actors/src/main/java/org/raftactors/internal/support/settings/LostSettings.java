package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds settings that are spelled correctly, but never reach the section {@code raft-actors}. */
final class LostSettings {

  private static final String ROOT = ".raft-actors.";

  /** The parser ends a comment only at a line feed. */
  private static final Pattern BARE_RETURN = Pattern.compile("\r[ \t]*\\S");

  /** A misplaced include is one mistake with its own message, and not one for each of its lines. */
  private static final Pattern OWN_INCLUDE =
      Pattern.compile("\\braft-(guest|persistence(-\\w+)?)\\.conf @");

  private final Config config;
  private final Set<String> problems = new TreeSet<>();
  private final Set<String> files = new TreeSet<>();

  private LostSettings(Config config) {
    this.config = config;
  }

  /**
   * Returns warnings about settings in a section of the application, which may be meant for another
   * actor system. Refuses settings in quotes or below {@code pekko}, and line ends that hide some.
   */
  static Set<String> in(Config config) {
    LostSettings lost = new LostSettings(config);
    lost.search(new ArrayList<>(), config.root());
    if (config.hasPath("config.file")) { // One comment may have swallowed all its values.
      lost.files.add(config.getValue("config.file").unwrapped().toString());
    }
    lost.files.stream().map(File::new).forEach(lost::checkLineEnds);
    return lost.problems;
  }

  private void search(List<String> keys, ConfigValue value) {
    if (value instanceof ConfigObject section) {
      for (String key : section.keySet()) {
        keys.add(key);
        Optional.ofNullable(section.get(key)).ifPresent(inner -> search(keys, inner));
        keys.remove(keys.size() - 1);
      }
    } else if (!"reference.conf".equals(value.origin().resource())) {
      Optional.ofNullable(value.origin().filename()).ifPresent(files::add);
      checkPlace(keys, value);
    }
  }

  /** An application may lift a section of its own to the top, which makes both values equal. */
  private void checkPlace(List<String> keys, ConfigValue value) {
    String path = "." + String.join(".", keys);
    int start = path.indexOf(ROOT);
    if (start < 0
        || keys.get(0).equals("raft-actors")
        || OWN_INCLUDE.matcher(value.origin().description()).find()) {
      return;
    }
    String meant = ConfigUtil.joinPath(path.substring(start + 1).split("\\.", -1));
    if (config.hasPath(meant) && !config.getValue(meant).equals(value)) {
      String problem =
          "%s does not set %s, which must stand outside other sections and without quotes%s"
              .formatted(ConfigUtil.joinPath(keys), meant, SettingValues.placeOf(value));
      if (start == 0 || keys.get(0).equals("pekko")) {
        throw new IllegalArgumentException(problem);
      }
      problems.add(problem);
    }
  }

  private void checkLineEnds(File file) {
    if (!file.isFile() || file.getName().matches(".*\\.(properties|json)")) {
      return; // A pipe cannot be read twice, and the other formats accept any line end.
    }
    try (InputStream in = new FileInputStream(file)) {
      if (BARE_RETURN.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8)).find()) {
        throw new IllegalArgumentException(
            file
                + " has lines that end in a bare carriage return, so a comment hides the settings"
                + " after it: save the file with LF or CRLF");
      }
    } catch (IOException noLongerReadable) {
      // The configuration has been loaded, and a check for slips must not fail the start.
    }
  }
}
