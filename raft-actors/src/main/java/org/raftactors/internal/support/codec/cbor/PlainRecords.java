package org.raftactors.internal.support.codec.cbor;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds out whether a record has the constructor and the accessors that the compiler makes, which
 * cannot change a value. Reflection does not tell, so this reads the code in the class file, as
 * chapter 4 of the JVM's specification describes it. Whatever is not understood counts as code of
 * the application, which only means that each value is checked.
 */
final class PlainRecords {

  private static final int ILOAD = 0x15;
  private static final int ILOAD_0 = 0x1a;
  private static final int ALOAD_0 = 0x2a;
  private static final int RETURN = 0xb1;
  private static final int GETFIELD = 0xb4;
  private static final int PUTFIELD = 0xb5;
  private static final int INVOKESPECIAL = 0xb7;

  private PlainRecords() {}

  /** The record must have one constructor. */
  static boolean hasOnlyGeneratedCode(Class<?> type) {
    try (InputStream file =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return file != null && isGenerated(type, codeOfMethods(new DataInputStream(file)));
    } catch (IOException e) {
      return false;
    }
  }

  /** Each accessor returns one field, and the constructor only assigns its parameter to that. */
  private static boolean isGenerated(Class<?> type, Map<String, byte[]> code) {
    byte[] constructor = code.getOrDefault("<init>", new byte[0]);
    if (constructor.length < 4) {
      return false;
    }
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    expected.write(ALOAD_0);
    expected.write(INVOKESPECIAL);
    expected.write(constructor, 2, 2);
    int slot = 1;
    for (RecordComponent component : type.getRecordComponents()) {
      byte[] accessor = code.getOrDefault(component.getName(), new byte[0]);
      if (accessor.length != 5 || accessor[0] != ALOAD_0 || accessor[1] != (byte) GETFIELD) {
        return false;
      }
      // The instructions for int, long, float, double and references follow each other.
      Class<?> of = component.getType();
      int kind = of.isPrimitive() ? "JFD".indexOf(of.descriptorString()) + 1 : 4;
      expected.write(ALOAD_0);
      if (slot < 4) {
        expected.write(ILOAD_0 + 4 * kind + slot);
      } else {
        expected.write(ILOAD + kind);
        expected.write(slot);
      }
      expected.write(PUTFIELD);
      expected.write(accessor, 2, 2);
      slot += of == long.class || of == double.class ? 2 : 1;
    }
    expected.write(RETURN);
    return Arrays.equals(expected.toByteArray(), constructor);
  }

  /** Returns the code of the constructor and of each method without parameters, by its name. */
  private static Map<String, byte[]> codeOfMethods(DataInputStream in) throws IOException {
    in.skipNBytes(8);
    Map<Integer, String> texts = textsOfConstants(in);
    in.skipNBytes(6);
    in.skipNBytes(2L * in.readUnsignedShort());
    codeOfMembers(in, texts); // The fields come first, and have no code.
    return codeOfMembers(in, texts);
  }

  private static Map<Integer, String> textsOfConstants(DataInputStream in) throws IOException {
    Map<Integer, String> texts = new HashMap<>();
    int count = in.readUnsignedShort();
    for (int index = 1; index < count; ) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts.put(index, in.readUTF());
        case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
        case 5, 6 -> in.skipNBytes(8);
        default -> throw new IOException("a constant has the unknown tag " + tag);
      }
      index += tag == 5 || tag == 6 ? 2 : 1;
    }
    return texts;
  }

  private static Map<String, byte[]> codeOfMembers(DataInputStream in, Map<Integer, String> texts)
      throws IOException {
    Map<String, byte[]> code = new HashMap<>();
    for (int members = in.readUnsignedShort(); members > 0; members--) {
      in.skipNBytes(2);
      String name = texts.getOrDefault(in.readUnsignedShort(), "");
      String descriptor = texts.getOrDefault(in.readUnsignedShort(), "");
      for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
        boolean isCode = "Code".equals(texts.get(in.readUnsignedShort()));
        long left = Integer.toUnsignedLong(in.readInt());
        if (isCode && (name.equals("<init>") || descriptor.startsWith("()"))) {
          in.skipNBytes(4);
          byte[] instructions = in.readNBytes(in.readInt());
          // Of two methods with one name, such as a bridge method, neither counts.
          code.merge(name, instructions, (one, other) -> new byte[0]);
          left -= 8L + instructions.length;
        }
        in.skipNBytes(left);
      }
    }
    return code;
  }
}
