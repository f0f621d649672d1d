package org.raftactors.examples.released;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.RaftPartition;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.cluster.RaftNode;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/** The types that programs may use, as a list of their signatures. */
final class ReleasedApi {

  /** Packages whose public types are for users, and single types of other packages. */
  private static final Pattern API =
      Pattern.compile(
          "org\\.raftactors\\.([A-Z][\\w$]*|admin\\.(auth|cli|http)\\.[A-Z][\\w$]*"
              + "|(backup|cluster|cluster\\.recovery|inspect|metrics|testkit"
              + "|testkit\\.(fuzz|linearizability|simulation))\\.[A-Z][\\w$]*"
              + "|persistence\\.rocksdb\\.((journal|snapshot|query(\\.\\w+)?)\\.)?[A-Z][\\w$]*"
              + "|core\\.(CoreSettings|Role|SavedSnapshot|TransferOutcome)(\\$.*)?"
              + "|core\\.log\\.(LogPosition|Payload)(\\$.*)?|core\\.membership\\.ReplicaId"
              + "|core\\.hosted\\.(HostedEntry|Outcome)(\\$.*)?"
              + "|monitoring\\.(Counter|Distribution|Histogram|Monitor|NodeEvent|ReplicaSample"
              + "|StateSize)(\\$.*)?"
              + "|security\\.(RefusalReason|Security|SecurityStatus)(\\$.*)?"
              + "|snapshot\\.(SnapshotStore|SnapshotStoreFactory|SnapshotHeader"
              + "|LocalSnapshotStore)(\\$.*)?)");

  private ReleasedApi() {}

  static boolean containsName(String type) {
    return API.matcher(type).matches();
  }

  static boolean contains(Class<?> type) {
    for (Class<?> each = type; each != null; each = each.getEnclosingClass()) {
      if (!Modifier.isPublic(each.getModifiers()) || each.isAnnotationPresent(InternalApi.class)) {
        return false;
      }
    }
    return containsName(type.getName()) && !type.isAnonymousClass();
  }

  /** A readable list: a line for each type, and indented below it what the type declares. */
  static List<String> describe() throws IOException, URISyntaxException {
    List<String> lines = new ArrayList<>();
    for (Class<?> module :
        List.of(
            RaftPartition.class,
            RocksDbStore.class,
            RaftNode.class,
            AdminRoutes.class,
            RaftMetrics.class)) {
      for (String name : names(module)) {
        Class<?> type = type(name);
        if (contains(type)) {
          lines.add(Signatures.head(type));
          Signatures.declared(type).forEach(line -> lines.add("  " + line));
        }
      }
    }
    return lines;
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
    for (String member : Signatures.declared(type)) {
      if (member.startsWith(Signatures.ABSTRACT) && !members.contains(member)) {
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

  private static List<String> names(Class<?> ofModule) throws IOException, URISyntaxException {
    URI place = ofModule.getProtectionDomain().getCodeSource().getLocation().toURI();
    Path path = Path.of(place);
    if (Files.isDirectory(path)) {
      return names(path);
    }
    try (FileSystem jar = FileSystems.newFileSystem(path)) {
      return names(jar.getPath("/"));
    }
  }

  private static List<String> names(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
          .map(file -> file.substring(0, file.length() - 6).replace('/', '.'))
          .sorted()
          .toList();
    }
  }
}
