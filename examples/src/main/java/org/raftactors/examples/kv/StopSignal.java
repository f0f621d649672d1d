package org.raftactors.examples.kv;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SIGTERM, SIGINT and SIGHUP as an event of the program, in place of the JVM's own reaction. So a
 * shutdown of the JVM that has another reason, such as a fatal error, keeps its exit status, and a
 * clean stop can end the process in the ordinary way with status 0.
 *
 * <p>By reflection, since the compiler takes the JDK's class for signals as internal.
 */
final class StopSignal {

  private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

  private StopSignal() {}

  /**
   * Runs an action at the first signal; later ones do nothing. A signal that the process ignores,
   * as shells arrange for Ctrl-C and programs in the background, stays ignored.
   *
   * @param action runs on a thread of its own
   */
  static void onFirst(Runnable action) {
    AtomicBoolean came = new AtomicBoolean();
    Runnable once =
        () -> {
          if (came.compareAndSet(false, true)) {
            new Thread(action, "stop-signal").start();
          }
        };
    handle("TERM", once);
    handle("INT", once);
    handle("HUP", once);
  }

  private static void handle(String name, Runnable action) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Object handler =
          Proxy.newProxyInstance(
              StopSignal.class.getClassLoader(),
              new Class<?>[] {handlerType},
              (proxy, method, arguments) -> call(proxy, method, arguments, action));
      Method handle = signalType.getMethod("handle", signalType, handlerType);
      Object signal = signalType.getConstructor(String.class).newInstance(name);
      Object before = handle.invoke(null, signal, handler);
      if (handlerType.getField("SIG_IGN").get(null).equals(before)) {
        handle.invoke(null, signal, before);
      }
    } catch (InvocationTargetException e) {
      // Unknown to this system, or left to it by the option -Xrs: it ends the process as it likes.
      LOG.debug("SIG{} is not handled", name, e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this Java has no signals: module jdk.unsupported", e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // This is the equals of the proxy.
  private static Object call(Object proxy, Method method, Object[] arguments, Runnable action) {
    return switch (method.getName()) {
      case "equals" -> proxy == arguments[0];
      case "hashCode" -> System.identityHashCode(proxy);
      case "toString" -> "the program's stop signal";
      default -> {
        action.run();
        yield method; // ignored: the method returns nothing
      }
    };
  }
}
