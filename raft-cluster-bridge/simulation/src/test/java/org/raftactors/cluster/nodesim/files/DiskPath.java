package org.raftactors.cluster.nodesim.files;

import java.io.IOException;
import java.net.URI;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Unix path on a simulated disk. Its text and its hash code are the same in every JVM. */
final class DiskPath implements Path {
  private final DiskView view;
  private final boolean absolute;

  /** The empty path has no names here, although {@link Path} counts one. */
  private final List<String> names;

  private DiskPath(DiskView view, boolean absolute, List<String> names) {
    this.view = view;
    this.absolute = absolute;
    this.names = names;
  }

  static DiskPath parse(DiskView view, String text) {
    List<String> names = Arrays.stream(text.split("/")).filter(name -> !name.isEmpty()).toList();
    return new DiskPath(view, text.startsWith("/"), names);
  }

  static DiskPath of(Path path) {
    if (path instanceof DiskPath simulated) {
      return simulated;
    }
    throw new ProviderMismatchException(path + " is not a path of a simulated disk");
  }

  List<String> names() {
    return names;
  }

  /** Returns the absolute path without redundant names. */
  DiskPath absolute() {
    return toAbsolutePath().normalize();
  }

  private boolean isEmpty() {
    return !absolute && names.isEmpty();
  }

  private boolean sharesDiskWith(DiskPath other) {
    return view.disk() == other.view.disk();
  }

  @Override
  public DiskView getFileSystem() {
    return view;
  }

  @Override
  public boolean isAbsolute() {
    return absolute;
  }

  @Override
  public @Nullable Path getRoot() {
    return absolute ? new DiskPath(view, true, List.of()) : null;
  }

  @Override
  public @Nullable Path getFileName() {
    return getNameCount() == 0 ? null : getName(getNameCount() - 1);
  }

  @Override
  public @Nullable DiskPath getParent() {
    return names.size() > (absolute ? 0 : 1)
        ? new DiskPath(view, absolute, names.subList(0, names.size() - 1))
        : null;
  }

  @Override
  public int getNameCount() {
    return isEmpty() ? 1 : names.size();
  }

  @Override
  public Path getName(int index) {
    return subpath(index, index + 1);
  }

  @Override
  public Path subpath(int from, int to) {
    if (from < 0 || to <= from || to > getNameCount()) {
      throw new IllegalArgumentException("%s has no names %d to %d".formatted(this, from, to));
    }
    return isEmpty() ? this : new DiskPath(view, false, names.subList(from, to));
  }

  @Override
  public boolean startsWith(Path other) {
    return other instanceof DiskPath start
        && sharesDiskWith(start)
        && absolute == start.absolute
        && isEmpty() == start.isEmpty()
        && names.size() >= start.names.size()
        && names.subList(0, start.names.size()).equals(start.names);
  }

  @Override
  public boolean endsWith(Path other) {
    if (!(other instanceof DiskPath end) || end.absolute || end.isEmpty()) {
      return equals(other);
    }
    int from = names.size() - end.names.size();
    return sharesDiskWith(end) && from >= 0 && names.subList(from, names.size()).equals(end.names);
  }

  @Override
  public DiskPath normalize() {
    if (!names.contains(".") && !names.contains("..")) {
      return this;
    }
    List<String> kept = new ArrayList<>();
    for (String name : names) {
      boolean up = name.equals("..");
      if (up && !kept.isEmpty() && !kept.get(kept.size() - 1).equals("..")) {
        kept.remove(kept.size() - 1);
      } else if (!name.equals(".") && !(up && absolute)) {
        kept.add(name);
      }
    }
    return new DiskPath(view, absolute, kept);
  }

  @Override
  public Path resolve(Path other) {
    DiskPath rest = of(other);
    if (rest.absolute) {
      return rest;
    }
    List<String> all = new ArrayList<>(names);
    all.addAll(rest.names);
    return new DiskPath(view, absolute, all);
  }

  @Override
  public Path relativize(Path other) {
    if (absolute != of(other).absolute) {
      throw new IllegalArgumentException(
          "only one of %s and %s is absolute".formatted(this, other));
    }
    List<String> from = normalize().names;
    List<String> to = of(other).normalize().names;
    int common = 0;
    while (common < Math.min(from.size(), to.size()) && from.get(common).equals(to.get(common))) {
      common++;
    }
    List<String> way = new ArrayList<>(Collections.nCopies(from.size() - common, ".."));
    way.addAll(to.subList(common, to.size()));
    return new DiskPath(view, false, way);
  }

  @Override
  public URI toUri() {
    return URI.create(DiskProvider.SCHEME + "://" + view.disk() + absolute());
  }

  @Override
  public DiskPath toAbsolutePath() {
    return absolute ? this : new DiskPath(view, true, names);
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    Place.of(this).existing();
    return absolute();
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw new UnsupportedOperationException("a simulated disk cannot be watched");
  }

  @Override
  public int compareTo(Path other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DiskPath path
        && sharesDiskWith(path)
        && absolute == path.absolute
        && names.equals(path.names);
  }

  @Override
  public int hashCode() {
    return names.hashCode();
  }

  @Override
  public String toString() {
    return (absolute ? "/" : "") + String.join("/", names);
  }
}
