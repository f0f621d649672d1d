package org.raftactors.examples.internals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scala.reflect.ScalaLongSignature;
import scala.reflect.ScalaSignature;

/**
 * Reads which classes and members Pekko keeps to itself. The Scala compiler makes {@code
 * private[pekko]} public for the JVM, and records the true access in an annotation of each
 * top-level class. That annotation holds a table in the format of Scala's {@code PickleFormat}.
 */
final class ScalaSignatures {

  /** A method, constructor or value, with the simple names of its parameters' types. */
  record Member(String name, List<String> parameters, boolean isInternal, boolean isProtected) {}

  private static final Set<String> MARKS = Set.of("InternalApi", "InternalStableApi");

  private static final int NO_SYMBOL = 3;
  private static final int CLASS = 6;
  private static final int VALUE = 8;
  private static final int LAST_SYMBOL = 10;
  private static final int TYPE_REFERENCE = 16;
  private static final int METHOD_TYPE = 20;
  private static final int GENERIC_TYPE = 21;
  private static final int ANNOTATION = 40;

  private static final long PRIVATE = 1 << 2;
  private static final long PROTECTED = 1 << 3;
  private static final long OBJECT = 1 << 10;

  private final Set<Class<?>> read = new HashSet<>();
  private final Map<String, Boolean> classes = new HashMap<>();
  private final Map<String, List<Member>> members = new HashMap<>();

  /** Tells whether a class is internal. An object without a class has a class of forwarders. */
  boolean isInternal(Class<?> type) {
    read(type);
    return classes.getOrDefault(type.getName(), classes.getOrDefault(type.getName() + "$", false));
  }

  /** Gives the members that a class declares, or those of its companion object. */
  List<Member> membersOf(Class<?> type, boolean ofCompanion) {
    read(type);
    return members.getOrDefault(type.getName() + (ofCompanion ? "$" : ""), List.of());
  }

  private void read(Class<?> type) {
    Class<?> top;
    try {
      top = Class.forName(type.getName().replaceAll("\\$.*", ""), false, type.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
    if (read.add(top)) {
      ScalaSignature small = top.getAnnotation(ScalaSignature.class);
      ScalaLongSignature large = top.getAnnotation(ScalaLongSignature.class);
      if (small != null || large != null) {
        String text = small != null ? small.bytes() : String.join("", large.bytes());
        new Table(decode(text), top.getPackageName()).collect();
      }
    }
  }

  /** Each character carries seven bits, plus one. */
  private static byte[] decode(String text) {
    byte[] bytes = new byte[text.length() * 7 / 8 + 2];
    for (int i = 0; i < text.length(); i++) {
      int bits = ((text.charAt(i) - 1) & 0x7f) << (i * 7 % 8);
      bytes[i * 7 / 8] |= (byte) bits;
      bytes[i * 7 / 8 + 1] |= (byte) (bits >> 8);
    }
    return bytes;
  }

  /** An entry is a name or a list of numbers. A symbol begins with its name, owner and flags. */
  private record Entry(int tag, String text, List<Long> numbers) {
    int at(int index) {
      return numbers.get(index).intValue();
    }
  }

  private final class Table {
    private final List<Entry> entries = new ArrayList<>();
    private final Set<Integer> marked = new HashSet<>();
    private final byte[] bytes;
    private final String packageName;
    private int position = 2; // after the format's version

    Table(byte[] bytes, String packageName) {
      this.bytes = bytes;
      this.packageName = packageName;
      for (long left = number(); left > 0; left--) {
        int tag = bytes[position++];
        int length = (int) number();
        int end = position + length;
        String text = new String(bytes, position, length, UTF_8);
        List<Long> numbers = new ArrayList<>();
        while (tag >= NO_SYMBOL && position < end) {
          numbers.add(number());
        }
        position = end;
        entries.add(new Entry(tag, text, numbers));
      }
    }

    private long number() {
      long value = 0;
      byte next;
      do {
        next = bytes[position++];
        value = value << 7 | (next & 0x7f);
      } while (next < 0);
      return value;
    }

    void collect() {
      for (Entry entry : entries) {
        if (entry.tag() == ANNOTATION && MARKS.contains(typeName(entry.at(1)))) {
          marked.add(entry.at(0));
        }
      }
      for (int index = 0; index < entries.size(); index++) {
        Entry entry = entries.get(index);
        if (entry.tag() == CLASS) {
          classes.put(className(entry), isHidden(index) || isInHiddenClass(entry));
        } else if (entry.tag() == VALUE && owner(entry).tag() == CLASS) {
          boolean isProtected = has(entry, PROTECTED) && !marked.contains(index);
          members
              .computeIfAbsent(className(owner(entry)), name -> new ArrayList<>())
              .add(
                  new Member(name(entry), parameters(typeOf(entry)), isHidden(index), isProtected));
        }
      }
    }

    private boolean isInHiddenClass(Entry symbol) {
      Entry owner = owner(symbol);
      return owner.tag() == CLASS && (isHidden(symbol.at(1)) || isInHiddenClass(owner));
    }

    private boolean isHidden(int index) {
      Entry symbol = entries.get(index);
      return marked.contains(index) || has(symbol, PRIVATE) || isQualified(symbol);
    }

    /** The scope of {@code private[scope]} stands before the type. */
    private boolean isQualified(Entry symbol) {
      int tag = entries.get(symbol.at(3)).tag();
      return tag > NO_SYMBOL && tag <= LAST_SYMBOL;
    }

    private int typeOf(Entry symbol) {
      return symbol.at(isQualified(symbol) ? 4 : 3);
    }

    private List<String> parameters(int index) {
      Entry type = entries.get(index);
      List<String> names = new ArrayList<>();
      for (int i = 1; type.tag() == METHOD_TYPE && i < type.numbers().size(); i++) {
        names.add(typeName(typeOf(entries.get(type.at(i)))));
      }
      if (type.tag() == METHOD_TYPE || type.tag() == GENERIC_TYPE) {
        names.addAll(parameters(type.at(0)));
      }
      return names;
    }

    private String typeName(int index) {
      Entry type = entries.get(index);
      return type.tag() == TYPE_REFERENCE ? name(entries.get(type.at(1))) : "";
    }

    private String className(Entry symbol) {
      Entry owner = owner(symbol);
      String prefix =
          owner.tag() == CLASS
              ? className(owner) + (has(owner, OBJECT) ? "" : "$")
              : packageName + ".";
      return prefix + name(symbol) + (has(symbol, OBJECT) ? "$" : "");
    }

    private String name(Entry symbol) {
      return entries.get(symbol.at(0)).text();
    }

    private Entry owner(Entry symbol) {
      return entries.get(symbol.at(1));
    }

    private static boolean has(Entry symbol, long flag) {
      return (symbol.numbers().get(2) & flag) != 0;
    }
  }
}
