package org.raftactors.planted;

import java.io.File;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Loads a part of the class path anew, and prefers the classes of a {@link Patch}. */
public final class BuggyCode extends URLClassLoader {

  private final Map<String, byte[]> changed;
  private final Predicate<String> isLoadedAnew;

  BuggyCode(Map<String, byte[]> changed, Predicate<String> isLoadedAnew) {
    super(classPath(), getPlatformClassLoader());
    this.changed = changed;
    this.isLoadedAnew = isLoadedAnew;
    setDefaultAssertionStatus(true);
  }

  private static URL[] classPath() {
    List<URL> places = new ArrayList<>();
    for (String place : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      try {
        places.add(Path.of(place).toUri().toURL());
      } catch (MalformedURLException e) {
        throw new UncheckedIOException("cannot load classes from " + place, e);
      }
    }
    return places.toArray(URL[]::new);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (!isLoadedAnew.test(name)) {
      return BuggyCode.class.getClassLoader().loadClass(name);
    }
    byte[] bytes = changed.get(name);
    return bytes == null ? super.findClass(name) : defineClass(name, bytes, 0, bytes.length);
  }

  /**
   * Runs a task with this context class loader, from which Pekko loads the classes in its settings.
   */
  public <T> T asContext(Callable<T> task) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(this);
    try {
      return task.call();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Calls a model's static method {@code run} with one seed after the other, until it throws. */
  public Optional<Throwable> firstFailureOf(Class<?> model, List<Long> seeds)
      throws ReflectiveOperationException {
    Method run = loadClass(model.getName()).getMethod("run", long.class);
    for (long seed : seeds) {
      try {
        run.invoke(null, seed);
      } catch (InvocationTargetException e) {
        return Optional.ofNullable(e.getCause());
      }
    }
    return Optional.empty();
  }
}
