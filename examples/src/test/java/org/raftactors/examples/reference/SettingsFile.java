package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of a HOCON file with their comments, in the order of the file. A comment describes
 * the settings after it, up to the next blank line or comment or the end of its block. A comment on
 * a block that begins with a blank line or another comment describes the block itself.
 */
final class SettingsFile {

  /**
   * A comment with the settings that it describes.
   *
   * @param section the path of the block that contains the comment
   * @param defaults the values as written, by their paths within that block
   */
  record Entry(String section, String comment, Map<String, String> defaults) {
    String path(String name) {
      return section.isEmpty() ? name : section + "." + name;
    }
  }

  private static final Pattern BLOCK = Pattern.compile("(\\S+) (?:= \\$\\{\\S+} )?\\{");
  private static final Pattern SETTING = Pattern.compile("(\\S+) \\+?= (.+)");

  private final List<Entry> entries = new ArrayList<>();
  private final Deque<String> blocks = new ArrayDeque<>();
  private Entry open = new Entry("", "", new LinkedHashMap<>());
  private boolean inComment;

  SettingsFile(String text) {
    Iterator<String> lines = text.lines().map(String::strip).iterator();
    while (lines.hasNext()) {
      StringBuilder line = new StringBuilder(lines.next());
      if (line.toString().endsWith("= [")) {
        List<String> items = new ArrayList<>();
        for (String item = lines.next(); !item.equals("]"); item = lines.next()) {
          items.add(item);
        }
        line.append(String.join(", ", items)).append(']');
      }
      read(line.toString());
    }
    close();
    // The library that reads the file in production must find the same settings.
    String alone = text.replaceAll("(?m)^include .*|= \\$\\{\\S+} (?=\\{)", "");
    assertThat(
            entries.stream().flatMap(entry -> entry.defaults().keySet().stream().map(entry::path)))
        .map(path -> ConfigUtil.joinPath(ConfigUtil.splitPath(path)))
        .containsExactlyInAnyOrderElementsOf(
            ConfigFactory.parseString(alone).entrySet().stream().map(Map.Entry::getKey).toList());
  }

  List<Entry> entries() {
    return entries;
  }

  private void read(String line) {
    if (line.startsWith("# #") || line.startsWith("include ")) {
      return;
    }
    Matcher block = BLOCK.matcher(line);
    Matcher setting = SETTING.matcher(line);
    if (line.startsWith("#")) {
      if (!inComment) {
        close();
      }
      String comment = (open.comment() + " " + line.substring(1).strip()).strip();
      open = new Entry(open.section(), comment, open.defaults());
    } else if (line.isEmpty()) {
      close();
    } else if (block.matches()) {
      blocks.addLast(block.group(1));
    } else if (line.equals("}")) {
      blocks.removeLast();
      if (path().length() < open.section().length()) {
        close();
      }
    } else {
      assertThat(setting.matches()).as("the line '%s' is a setting", line).isTrue();
      String name = (path() + "." + setting.group(1)).substring(open.section().length());
      open.defaults().put(name.replaceFirst("^\\.", ""), setting.group(2));
    }
    inComment = line.startsWith("#");
  }

  private void close() {
    if (!open.defaults().isEmpty()) {
      entries.add(open);
    }
    open = new Entry(path(), "", new LinkedHashMap<>());
  }

  private String path() {
    return String.join(".", blocks);
  }
}
