package org.raftactors.examples.released;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The types of {@link ApiList}, which programs may use, as a list of their signatures. */
final class ReleasedApi {

  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
  private static final Pattern CALL = Pattern.compile("(\\w+)\\(");

  private ReleasedApi() {}

  static boolean contains(Class<?> type) {
    if (!ApiList.contains(type.getName())) {
      return false;
    }
    for (Class<?> each = type; each != null; each = each.getEnclosingClass()) {
      if (!Modifier.isPublic(each.getModifiers())
          || InternalMarks.isOnType(each.getCanonicalName())) {
        return false;
      }
    }
    return true;
  }

  /** Returns the types of the API, nested types included, in the order of their names. */
  static List<Class<?>> types() {
    return ApiList.types().stream()
        .flatMap(source -> withNested(type(source.name())))
        .filter(ReleasedApi::contains)
        .sorted(Comparator.comparing(Class::getName))
        .toList();
  }

  private static Stream<Class<?>> withNested(Class<?> type) {
    return Stream.concat(
        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(ReleasedApi::withNested));
  }

  /** Returns a line for each type, and indented below it the members that the manual names. */
  static List<String> describe() throws IOException {
    Set<String> words = new HashSet<>();
    for (Path page : ApiList.manual()) {
      CODE.matcher(Files.readString(page))
          .results()
          .forEach(code -> words.addAll(List.of(code.group().split("\\W+", -1))));
    }
    List<String> lines = new ArrayList<>();
    for (Class<?> type : types()) {
      lines.add(Signatures.head(type));
      Set<String> members = Signatures.declared(type);
      members.removeAll(Signatures.marked(type));
      members.stream().filter(line -> isShown(line, words)).forEach(line -> lines.add("  " + line));
    }
    return lines;
  }

  private static boolean isShown(String member, Set<String> words) {
    Matcher call = CALL.matcher(member);
    return member.startsWith(Signatures.ABSTRACT) || !call.find() || words.contains(call.group(1));
  }

  /** Breaks of released programs, each told in a line; empty if there are none. */
  static List<String> breaks(List<String> released) {
    List<String> breaks = new ArrayList<>();
    for (int i = 0; i < released.size(); ) {
      String head = released.get(i++);
      int end = i;
      while (end < released.size() && released.get(end).startsWith("  ")) {
        end++;
      }
      List<String> members = released.subList(i, end).stream().map(String::strip).toList();
      compare(head, members, breaks);
      i = end;
    }
    return breaks;
  }

  private static void compare(String head, List<String> members, List<String> breaks) {
    String name = head.replaceFirst("<.*", "").replaceFirst(".* ", "");
    Class<?> type;
    try {
      type = type(name);
    } catch (IllegalStateException e) {
      breaks.add(name + " is gone");
      return;
    }
    if (!contains(type)) {
      breaks.add(name + " is not public any more");
    }
    if (!Signatures.head(type).equals(head)) {
      breaks.add("'" + head + "' is now '" + Signatures.head(type) + "'");
    }
    Set<String> today = Signatures.inherited(type);
    for (String member : members) {
      String bare = member.replaceFirst("^" + Signatures.ABSTRACT, "");
      if (!today.contains(bare) && !today.contains(Signatures.ABSTRACT + bare)) {
        breaks.add(name + " lacks '" + member + "'");
      }
    }
    boolean isImplemented = members.stream().anyMatch(each -> each.startsWith(Signatures.ABSTRACT));
    for (String member : Signatures.declared(type)) {
      if (isImplemented && member.startsWith(Signatures.ABSTRACT) && !members.contains(member)) {
        breaks.add(name + " has '" + member + "', which no released implementation has");
      }
    }
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name, false, ReleasedApi.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
