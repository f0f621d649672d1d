package org.raftactors.internal.support.codec.cbor;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out whether a record has the constructor and the accessors that the compiler makes, which
 * cannot change a value. Reflection does not tell, so this reads the code in the class file.
 * Whatever is not understood counts as code of the application, which only means that each value is
 * checked.
 */
final class PlainRecords {

  private static final String CONSTRUCTOR = "<init>";

  private PlainRecords() {}

  /** The record must have one constructor. */
  static boolean hasOnlyGeneratedCode(Class<?> type) {
    try (InputStream file =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return file != null && isGenerated(type, ClassFile.of().parse(file.readAllBytes()));
    } catch (IOException | IllegalArgumentException unreadable) {
      return false;
    }
  }

  /** Each accessor returns its field, and the constructor only assigns its parameter to that. */
  private static boolean isGenerated(Class<?> type, ClassModel file) {
    List<String> constructor = new ArrayList<>(List.of("LOAD 0", "INVOKESPECIAL"));
    int slot = 1;
    for (RecordComponent component : type.getRecordComponents()) {
      String name = component.getName();
      if (!codeOf(file, name).equals(List.of("LOAD 0", "GETFIELD " + name, "RETURN"))) {
        return false;
      }
      constructor.addAll(List.of("LOAD 0", "LOAD " + slot, "PUTFIELD " + name));
      slot += TypeKind.from(component.getType()).slotSize();
    }
    constructor.add("RETURN");
    return codeOf(file, CONSTRUCTOR).equals(constructor);
  }

  /** Joins the code of two methods with one name, such as a bridge method, so that neither fits. */
  private static List<String> codeOf(ClassModel file, String name) {
    return file.methods().stream()
        .filter(method -> method.methodName().equalsString(name))
        .filter(
            method -> name.equals(CONSTRUCTOR) || method.methodTypeSymbol().parameterCount() == 0)
        .flatMap(method -> method.code().stream())
        .flatMap(CodeModel::elementStream)
        .filter(Instruction.class::isInstance)
        .map(instruction -> textOf((Instruction) instruction))
        .toList();
  }

  private static String textOf(Instruction instruction) {
    return switch (instruction) {
      case LoadInstruction load -> "LOAD " + load.slot();
      case FieldInstruction field -> field.opcode() + " " + field.name().stringValue();
      case ReturnInstruction _ -> "RETURN";
      default -> instruction.opcode().name();
    };
  }
}
