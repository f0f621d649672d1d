package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the texts and numbers that a migration has made, such as "PT90S" for a new {@code
 * Duration}. They were never stored, so the migration is their rule. An item that the migration has
 * only kept or moved is still a stored item.
 */
public final class CborMigratedItems {

  /** Says how many more of each item there are after the migration than before it. */
  private final Map<JsonNode, Integer> added = new HashMap<>();

  private CborMigratedItems() {}

  /**
   * Returns a copy of a migrated tree in which each made item has the form of its declared type.
   *
   * @param stored the tree before the migration
   * @param own what the present classes write for the value that Jackson reads from the migrated
   *     tree
   */
  public static JsonNode inOwnForm(JsonNode migrated, JsonNode stored, JsonNode own) {
    CborMigratedItems items = new CborMigratedItems();
    items.count(migrated, 1);
    items.count(stored, -1);
    return items.replace(migrated.deepCopy(), stored, own);
  }

  private void count(JsonNode tree, int each) {
    if (tree.isContainerNode()) {
      tree.forEach(child -> count(child, each));
    } else if (tree.isTextual() || tree.isNumber()) {
      added.merge(tree, each, Integer::sum);
    }
  }

  private JsonNode replace(JsonNode node, JsonNode stored, JsonNode own) {
    if (node instanceof ObjectNode fields) {
      for (Map.Entry<String, JsonNode> field : fields.properties()) {
        String name = field.getKey();
        field.setValue(replace(field.getValue(), stored.path(name), own.path(name)));
      }
    } else if (node instanceof ArrayNode list && list.size() == own.size()) {
      for (int i = 0; i < list.size(); i++) {
        list.set(i, replace(list.get(i), stored.path(i), own.path(i)));
      }
    } else if (node.isValueNode() && own.isValueNode() && !own.isNull()) {
      boolean isMade = !node.equals(stored) && added.getOrDefault(node, 0) > 0;
      boolean losesDigits =
          node.isFloatingPointNumber() && own.isNumber() && node.asDouble() != asPrinted(own);
      return isMade && !losesDigits ? own : node;
    }
    return node;
  }

  /** A float counts by its digits, so that it keeps 0.1. */
  private static double asPrinted(JsonNode number) {
    return Double.parseDouble(number.asText());
  }
}
