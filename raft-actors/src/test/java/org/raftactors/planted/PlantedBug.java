package org.raftactors.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A deliberate bug, which a test must find. Each file or folder in a module's {@code
 * src/test/resources/planted-bugs} is a <em>suite</em> of bugs in this form:
 *
 * <pre>
 * == name-of-the-bug
 * breaks: the rule, test or violation, in the form that the suite's test expects
 * file: RaftCore.java
 * -text that stands there exactly once,
 * -in whole lines or parts of lines
 * +what stands there instead, if anything
 * </pre>
 *
 * <p>A bug may have several edits, also in several files. A file needs its folders only if another
 * file has the same name and text, so a class can move to another package. Blank lines and lines
 * that begin with {@code #} are comments. The word {@code BUG} in a replacement stands for the
 * bug's {@linkplain Switches switch}. The simulation of nodes reads further fields, which steer its
 * search. The field {@code seed} names a seed that has revealed the bug, for {@link #seeds}.
 */
public record PlantedBug(String name, Map<String, List<String>> fields, List<Edit> edits) {

  static final Path FOLDER = Path.of("src", "test", "resources", "planted-bugs");

  private static final Pattern FIELD =
      Pattern.compile("(breaks|with|without|storms|missed|seed): (.+)");

  /** One change of the source file whose path ends with {@code file}. */
  public record Edit(String file, String original, String replacement) {}

  /** Reads a suite of the module under test, in the order of its files' names. */
  public static List<PlantedBug> in(String suite) {
    return read(FOLDER.resolve(suite));
  }

  static List<PlantedBug> read(Path suite) {
    List<PlantedBug> bugs = new ArrayList<>();
    try (Stream<Path> files = Files.walk(suite)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        Stream.of(Files.readString(file).split("(?m)^== ", -1))
            .skip(1)
            .forEach(text -> bugs.add(parse(text.lines().toList())));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + suite, e);
    }
    return bugs;
  }

  static PlantedBug parse(List<String> lines) {
    String name = lines.get(0);
    String condition = Switches.class.getName() + ".isOn(\"" + name + "\")";
    Map<String, List<String>> fields = new HashMap<>();
    List<Edit> edits = new ArrayList<>();
    String file = "";
    for (int i = 1; i < lines.size(); i++) {
      String line = lines.get(i);
      var field = FIELD.matcher(line);
      if (field.matches()) {
        fields.computeIfAbsent(field.group(1), any -> new ArrayList<>()).add(field.group(2));
      } else if (line.startsWith("file: ")) {
        file = line.substring("file: ".length());
      } else if (line.startsWith("-")) {
        List<String> original = block(lines, i, "-");
        List<String> replacement = block(lines, i + original.size(), "+");
        i += original.size() + replacement.size() - 1;
        edits.add(
            new Edit(
                file,
                String.join("\n", original),
                String.join("\n", replacement).replaceAll("\\bBUG\\b", condition)));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        throw new IllegalArgumentException(name + " has a line without a meaning: " + line);
      }
    }
    if (!fields.containsKey("breaks") || edits.isEmpty()) {
      throw new IllegalArgumentException(name + " needs a line 'breaks' and an edit");
    }
    return new PlantedBug(name, fields, edits);
  }

  private static List<String> block(List<String> lines, int first, String sign) {
    return lines.stream()
        .skip(first)
        .takeWhile(line -> line.startsWith(sign))
        .map(line -> line.substring(1))
        .toList();
  }

  public String breaks() {
    return values("breaks").get(0);
  }

  /** Returns the value of each line that has the field. */
  public List<String> values(String field) {
    return fields.getOrDefault(field, List.of());
  }

  /**
   * Returns a range of seeds, beginning with any that have revealed the bug before. If the code has
   * changed since then, a search only takes longer.
   */
  public List<Long> seeds(long first, int count) {
    List<Long> range = LongStream.range(first, first + count).boxed().toList();
    Stream<Long> known = values("seed").stream().map(Long::valueOf).filter(range::contains);
    return Stream.concat(known, range.stream()).distinct().toList();
  }

  /** The bugs of a suite that have switches are compiled in together. */
  public boolean hasSwitch() {
    return edits.stream().anyMatch(edit -> edit.replacement.contains(Switches.class.getName()));
  }

  @Override
  public String toString() {
    return name;
  }
}
