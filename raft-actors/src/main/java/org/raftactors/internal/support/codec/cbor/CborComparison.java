package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URL;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.codec.cbor.CborFields.Field;
import scala.Product;
import scala.collection.SortedOps;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Compares one value with the copy that its codec has read back, field by field. {@code equals}
 * cannot do that: it misses sort orders, may compare only an id, and fails for arrays, ignored
 * fields and classes that lack it.
 */
public final class CborComparison {

  /** What a comparison counts as a change. */
  public enum Rigor {
    /** For commands, rows and messages, whose collections must go on sorting. */
    STORED,
    /**
     * For queries, answers and results. Nothing is added to their collections, which need not sort.
     */
    PASSING
  }

  private static final String OTHER_VALUE =
      "would come back as another value. Its getter and constructor must keep it unchanged, and its"
          + " format must keep its precision. A field that can be null must have no initial value."
          + " Codec.of stores a record without its getters";
  private static final String NOT_STORED =
      "is not stored. Annotate it with @JsonProperty, or make it transient if it may be lost";
  private static final String OTHER_CLASS =
      "holds a %s, which would come back as a %s. Declare its exact class, or a sealed type whose"
          + " classes have different stored names";
  private static final String OTHER_ORDER =
      "would not keep its order. Use a List, declare a SortedSet or SortedMap that has no"
          + " comparator, or sort it in the constructor of its class";
  private static final String OTHER_KEYS =
      "would come back with other keys, because a map stores a key as its toString(). Use strings,"
          + " numbers or enums, or annotate the only component of the key with @JsonValue";

  private static final String IGNORED =
      "holds a value that is not stored, because an annotation of Jackson leaves it out. If the"
          + " value is needed, remove the annotation, and use another class for the web. If it may"
          + " be lost, make it transient or name it in @JsonIgnoreProperties";
  private static final String LOST_OPTION =
      "is empty, and would come back as null. Give it the initial value Optional.empty()";
  private static final String OTHER_ZONE =
      "would come back as another time, or in another time zone. Use an Instant, or Codec.of and a"
          + " ZonedDateTime without @JsonFormat";
  private static final String OTHER_STATE =
      "holds a %s, whose state is not stored. Store its data in a record, or make the field"
          + " transient if it may be lost";

  private static final List<Object> EMPTY =
      List.of(
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty(),
          List.of(),
          Set.of(),
          Map.of());

  /** A fingerprint covers so many levels of a value, which also ends it in a cycle. */
  private static final int FINGERPRINT_DEPTH = 4;

  /** A change of a field, or of the whole value if the field is null. */
  private record Change(@Nullable Field field, String what) {
    String text() {
      return (field == null ? "it" : field.title()) + " " + what;
    }
  }

  private record Pair(Object written, Object read) {
    @Override
    @SuppressWarnings("ReferenceEquality") // The application's equals may be cyclic itself.
    public boolean equals(@Nullable Object other) {
      return other instanceof Pair pair && written == pair.written && read == pair.read;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(written);
    }
  }

  private final Rigor rigor;

  /**
   * The pairs that are the same or still being compared, so that a cyclic graph is walked once.
   * Nothing iterates over them, so their identity hashes never decide a result.
   */
  private final Set<Pair> visited = new HashSet<>();

  private CborComparison(Rigor rigor) {
    this.rigor = rigor;
  }

  /** Describes the first change and its remedy without any value, or returns null for none. */
  public static @Nullable String findChange(Object written, Object read, Rigor rigor) {
    Change change = new CborComparison(rigor).compare(written, read, null);
    return change == null ? null : change.text();
  }

  @SuppressWarnings("ReferenceEquality") // a shortcut
  private @Nullable Change compare(
      @Nullable Object one, @Nullable Object copy, @Nullable Field at) {
    if (one == copy || ((one instanceof String || one instanceof Long) && one.equals(copy))) {
      return null;
    }
    Object written = content(one);
    Object read = content(copy);
    if (written == null && copy == null && one instanceof Optional) {
      return new Change(at, LOST_OPTION);
    } else if (written == null || read == null) {
      return unless(written == null && (read == null || EMPTY.contains(read)), at);
    } else if (written instanceof ZonedDateTime
        && read instanceof ZonedDateTime
        && !written.equals(read)) {
      return new Change(at, OTHER_ZONE);
    } else if (!written.getClass().isInstance(one)
        && read.getClass().isInstance(copy)
        && !(one instanceof CharSequence)) {
      return otherClass(Objects.requireNonNull(one), read, at); // A wrapper was lost.
    } else if (written instanceof Record && written.getClass() == read.getClass()) {
      return compareFields(written, read, at);
    } else if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
      return compareContainers(map, other, map.entrySet(), other.entrySet(), at);
    } else if (written instanceof Collection<?> all && read instanceof Collection<?> other) {
      return compareContainers(all, other, all, other, at);
    } else if (written instanceof Map.Entry<?, ?> entry && read instanceof Map.Entry<?, ?> other) {
      return compare(entry.getKey(), other.getKey(), at) == null
          ? compare(entry.getValue(), other.getValue(), at)
          : new Change(at, OTHER_KEYS);
    } else if (written instanceof JsonNode tree && read instanceof JsonNode other) {
      return unless(tree.equals(CborComparison::compareLeaves, other), at);
    } else if (written instanceof Object[] array && read instanceof Object[] other) {
      return compareInOrder(Arrays.asList(array), Arrays.asList(other), at);
    }
    CborFields fields = CborFields.BY_CLASS.get(written.getClass());
    if (fields.isOpaque() && isScalaContainer(written) && isScalaContainer(read)) {
      return compareScala(written, read, at);
    } else if (written.getClass() != read.getClass()) {
      return fields.isOpaque() && written.equals(read) ? null : otherClass(written, read, at);
    } else if (written.getClass().isArray() || (fields.isOpaque() && fields.hasEquals())) {
      return unless(Objects.deepEquals(written, read), at);
    } else if (fields.isOpaque()) {
      return compareHiddenState(written, read, at);
    }
    return compareFields(written, read, at);
  }

  /** An object of the JDK without equals, such as a Random, shows its state at most as its text. */
  private static @Nullable Change compareHiddenState(
      Object written, Object read, @Nullable Field at) {
    String type = written.getClass().getName();
    boolean isLock = written.getClass() == Object.class || type.contains(".concurrent.locks.");
    return isLock || written.toString().equals(read.toString())
        ? null
        : new Change(at, OTHER_STATE.formatted(type));
  }

  private static Change otherClass(Object written, Object read, @Nullable Field at) {
    return new Change(
        at, OTHER_CLASS.formatted(written.getClass().getName(), read.getClass().getName()));
  }

  /** Finds collections, options, tuples and case classes, whose equals fails for arrays in them. */
  private static boolean isScalaContainer(Object value) {
    return value instanceof scala.collection.Iterable || value instanceof Product;
  }

  private static Collection<?> partsOf(Object container) {
    return container instanceof scala.collection.Iterable<?> all
        ? CollectionConverters.asJavaCollection(all)
        : partsOf(((Product) container).productIterator().toList());
  }

  private @Nullable Change compareScala(Object written, Object read, @Nullable Field at) {
    Change change = compareInOrder(partsOf(written), partsOf(read), at);
    if (written instanceof SortedOps<?, ?> sorted && read instanceof SortedOps<?, ?> other) {
      boolean isReversed = sorted.ordering().isReverseOf(other.ordering());
      return isReversed || (change != null && written.equals(read))
          ? new Change(at, OTHER_ORDER)
          : change;
    }
    boolean hasNoOrder =
        read instanceof scala.collection.Set || read instanceof scala.collection.Map;
    return change != null && hasNoOrder
        ? compareInAnyOrder(partsOf(written), partsOf(read), at)
        : change;
  }

  private static @Nullable Change unless(boolean isSame, @Nullable Field at) {
    return isSame ? null : new Change(at, OTHER_VALUE);
  }

  /** Removes a wrapper, and gives equal zones one name. URL.equals would ask the DNS. */
  private static @Nullable Object content(@Nullable Object value) {
    if (value instanceof Optional<?> optional) {
      return content(optional.orElse(null));
    } else if (value instanceof AtomicReference<?> reference) {
      return content(reference.get());
    } else if (value instanceof OffsetDateTime date) {
      return date.toZonedDateTime();
    } else if (value instanceof ZonedDateTime date) {
      return date.withZoneSameInstant(date.getZone().normalized());
    } else if (value instanceof Calendar date) {
      return date.toInstant().atZone(date.getTimeZone().toZoneId().normalized());
    } else if (value instanceof URL || value instanceof StringBuilder) {
      return value.toString();
    } else if (value instanceof Pattern pattern) {
      return pattern.flags() + " " + pattern;
    }
    return value instanceof JsonNode tree && tree.isNull() ? null : value;
  }

  /** A tree chooses the class of each number by its size. */
  private static int compareLeaves(JsonNode one, JsonNode other) {
    if (one.equals(other) || one.isPojo()) {
      return 0;
    }
    return one.isNumber() && other.isNumber()
        ? one.decimalValue().compareTo(other.decimalValue())
        : 1;
  }

  private @Nullable Change compareFields(Object written, Object read, @Nullable Field at) {
    boolean canBeCyclic = !(written instanceof Record);
    if (canBeCyclic && !visited.add(new Pair(written, read))) {
      return null;
    }
    Change first = null;
    CborFields fields = CborFields.BY_CLASS.get(written.getClass());
    for (Field field : fields.all()) {
      first = first == null ? compareField(field, written, read, at) : first;
    }
    for (Field field : fields.ignored()) {
      first = first == null ? compareIgnored(field, written, read) : first;
    }
    if (first != null) {
      visited.remove(new Pair(written, read));
    }
    return first;
  }

  private @Nullable Change compareField(
      Field field, Object written, Object read, @Nullable Field at) {
    Change change = compare(field.of(written), field.of(read), field);
    if (change == null || (at != null && CborFields.drops(at.member(), field.member()))) {
      return null;
    } else if (at != null && CborFields.omits(at.member(), field.member())) {
      return compareIgnored(field, written, read);
    }
    boolean shows =
        field.isVisible()
            || change.what().equals(OTHER_ORDER)
            || compare(field.byGetter(written), field.byGetter(read), field) != null;
    return shows ? change : new Change(field, NOT_STORED);
  }

  private @Nullable Change compareIgnored(Field field, Object written, Object read) {
    Object value = field.member().getValue(written);
    Object copy = field.member().getValue(read);
    boolean matters =
        CborFields.holdsValue(value) || (value != null && CborFields.holdsValue(copy));
    return matters && compare(value, copy, field) != null ? new Change(field, IGNORED) : null;
  }

  private @Nullable Change compareContainers(
      Object written,
      Object read,
      Collection<?> elements,
      Collection<?> copies,
      @Nullable Field at) {
    Comparator<?> order = orderOf(written);
    Comparator<?> orderRead = orderOf(read);
    boolean losesComparator =
        order != null
            && !order.equals(Comparator.naturalOrder())
            && (orderRead == null || orderRead.equals(Comparator.naturalOrder()))
            && !(read instanceof List);
    boolean onlyStopsSorting =
        rigor == Rigor.PASSING && !(written instanceof PriorityQueue) && orderRead == null;
    // This holds even without elements, since later elements would be sorted in the wrong order.
    if ((losesComparator && !onlyStopsSorting)
        || (written instanceof PriorityQueue && orderRead == null)) {
      return new Change(at, OTHER_ORDER);
    }
    if (written instanceof Set
        && !(read instanceof Set)
        && at != null
        && !at.takesAnyCollection()) {
      return new Change(at, OTHER_CLASS.formatted("Set", "List"));
    }
    Change change = compareInOrder(elements, copies, at);
    boolean losesOrder =
        orderRead == null
            && rigor == Rigor.STORED
            && (written instanceof SortedSet || written instanceof SortedMap);
    if (change != null && (elements instanceof Set || written instanceof PriorityQueue)) {
      change = compareInAnyOrder(elements, copies, at);
      if (change == null && order != null && elements instanceof Set) {
        return new Change(at, OTHER_ORDER);
      }
      losesOrder = written instanceof LinkedHashSet;
    }
    if (change == null && losesOrder) {
      return new Change(at, OTHER_ORDER);
    }
    boolean mayAddFields =
        written instanceof ArrayList
            || written instanceof HashMap
            || written instanceof HashSet
            || written instanceof TreeMap
            || written instanceof ArrayDeque;
    return change == null && mayAddFields && written.getClass() == read.getClass()
        ? compareFields(written, read, at)
        : change;
  }

  /** Returns null for a container that does not sort. */
  private static @Nullable Comparator<?> orderOf(Object container) {
    Comparator<?> order;
    if (container instanceof SortedMap<?, ?> map) {
      order = map.comparator();
    } else if (container instanceof SortedSet<?> set) {
      order = set.comparator();
    } else if (container instanceof PriorityQueue<?> queue) {
      order = queue.comparator();
    } else {
      return null;
    }
    return order == null ? Comparator.naturalOrder() : order;
  }

  private @Nullable Change compareInOrder(
      Collection<?> written, Collection<?> read, @Nullable Field at) {
    Change change = unless(written.size() == read.size(), at);
    Iterator<?> copies = read.iterator();
    for (Iterator<?> elements = written.iterator(); change == null && elements.hasNext(); ) {
      change = compare(elements.next(), copies.next(), at);
    }
    return change;
  }

  private @Nullable Change compareInAnyOrder(
      Collection<?> written, Collection<?> read, @Nullable Field at) {
    Map<Integer, List<Object>> unmatched = new HashMap<>();
    for (Object copy : read) {
      unmatched
          .computeIfAbsent(fingerprint(copy, FINGERPRINT_DEPTH), it -> new ArrayList<>())
          .add(copy);
    }
    for (Object element : written) {
      List<Object> alike =
          unmatched.getOrDefault(fingerprint(element, FINGERPRINT_DEPTH), List.of());
      Change change = new Change(at, element instanceof Map.Entry ? OTHER_KEYS : OTHER_VALUE);
      for (Iterator<Object> copies = alike.iterator(); change != null && copies.hasNext(); ) {
        change = compare(element, copies.next(), at);
        if (change == null) {
          copies.remove();
        }
      }
      if (change != null) {
        return change;
      }
    }
    return unless(written.size() == read.size(), at);
  }

  /** Returns a hash that a value shares with an unchanged copy, whatever its hashCode does. */
  private static int fingerprint(@Nullable Object wrapped, int depth) {
    Object value = content(wrapped);
    if (value == null || depth == 0 || value instanceof JsonNode || value instanceof Map) {
      return 0;
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return fingerprint(entry.getKey(), depth);
    } else if (value instanceof Collection<?> all) {
      return all.stream().mapToInt(each -> fingerprint(each, depth - 1)).sum();
    } else if (value instanceof byte[] bytes) {
      return Arrays.hashCode(bytes);
    } else if (isScalaContainer(value)) {
      return fingerprint(partsOf(value), depth);
    }
    CborFields fields = CborFields.BY_CLASS.get(value.getClass());
    boolean isOnlyEqual = fields.all().stream().noneMatch(Field::isVisible);
    int hash =
        fields.hasEquals() && isOnlyEqual && !(value instanceof Record) ? value.hashCode() : 0;
    for (Field field : fields.all()) {
      hash = 31 * hash + (field.isVisible() ? fingerprint(field.shownBy(value), depth - 1) : 0);
    }
    return hash;
  }
}
