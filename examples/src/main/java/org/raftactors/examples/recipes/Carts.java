package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Entities with standby replicas: shopping carts, with one key for each cart and one row for each
 * article. A query is the id of a cart.
 *
 * <p>The followers store every change in their own rows, so a failover takes only an election. An
 * unused entity takes no heap, so there is no passivation.
 *
 * <p>Such an entity is no actor. Its commands need request ids, must not block, and change only
 * that entity. The rows hold only the present state, so follow a stream if you need the history.
 */
public final class Carts implements DiskMachine<Carts.Command, String, Carts.Result> {

  /** A command for one cart. */
  public sealed interface Command {
    /** Returns the id of the cart, which is its key. */
    String cart();
  }

  /** Adds pieces of an article, or removes them if the number is negative. */
  @JsonTypeName("change")
  public record Change(String cart, String article, int pieces) implements Command {
    public Change {
      requireNonNull(cart);
      requireNonNull(article);
    }
  }

  /** Closes a cart that is not empty, so that it never changes again. */
  @JsonTypeName("check-out")
  public record CheckOut(String cart) implements Command {
    public CheckOut {
      requireNonNull(cart);
    }
  }

  /** The outcome of a request. */
  public enum Status {
    DONE,
    /** The cart would have too few pieces or too many articles, or is empty at its check-out. */
    REFUSED,
    /** The cart was checked out earlier. */
    CHECKED_OUT
  }

  /** An answer. Only a query and a successful check-out list the pieces of each article. */
  public record Result(Status status, Map<String, Long> articles) {
    static Result of(Status status) {
      return new Result(status, Map.of());
    }
  }

  /** Bounds the time of a command and the size of an answer. */
  static final int MAX_ARTICLES = 100;

  private static final Codecs<Command, String, Result> CODECS =
      Codecs.of(Command.class, String.class, Result.class).withKeys(Command::cart, cart -> cart);

  private static final String CHECKED_OUT = "checked-out";
  private static final String ARTICLE = "article/";
  private static final RowRange ARTICLES = RowRange.withPrefix(ARTICLE);

  /** Makes the application for the node of an actor system. */
  public static RaftApplication<Command, String, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Carts()));
  }

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows cart = state.of(command.cart());
    if (cart.get(CHECKED_OUT, Long.class).isPresent()) {
      return Result.of(Status.CHECKED_OUT);
    } else if (command instanceof Change change) {
      return Result.of(change(cart, change));
    } else if (cart.scan(ARTICLES, 1).isEmpty()) {
      return Result.of(Status.REFUSED);
    }
    cart.put(CHECKED_OUT, Long.class, context.timestamp().toEpochMilli());
    return new Result(Status.DONE, articlesOf(cart));
  }

  private static Status change(Rows cart, Change change) {
    String row = ARTICLE + change.article();
    long before = cart.get(row, Long.class).orElse(0L);
    long after = before + change.pieces();
    if (after < 0 || (before == 0 && cart.scan(ARTICLES, MAX_ARTICLES).size() == MAX_ARTICLES)) {
      return Status.REFUSED;
    } else if (after == 0) {
      cart.delete(row);
    } else {
      cart.put(row, Long.class, after);
    }
    return Status.DONE;
  }

  @Override
  public Result query(String id, DiskState state) {
    Rows cart = state.of(id);
    boolean isClosed = cart.get(CHECKED_OUT, Long.class).isPresent();
    return new Result(isClosed ? Status.CHECKED_OUT : Status.DONE, articlesOf(cart));
  }

  private static Map<String, Long> articlesOf(Rows cart) {
    Map<String, Long> articles = new TreeMap<>();
    for (Row row : cart.scan(ARTICLES, MAX_ARTICLES)) {
      articles.put(row.name().substring(ARTICLE.length()), row.value(Long.class));
    }
    return articles;
  }
}
