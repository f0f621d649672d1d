package org.raftactors.internal.support.codec.cbor;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.module.SimpleModule;
import org.raftactors.codec.CodecException;

/**
 * Refuses fields whose type is not known at run time. Scala compiles {@code Option[Long]} to {@code
 * Option<Object>}, so Jackson would read a small number into it as an {@code Integer}. Reading back
 * does not notice this, because Scala takes both numbers for equal. The state machine would then
 * fail on every replica when it uses the number.
 */
public final class CborErasedTypes extends BeanDeserializerModifier {

  private static final long serialVersionUID = 1L;

  private CborErasedTypes() {}

  static SimpleModule module() {
    return new SimpleModule(CborErasedTypes.class.getName())
        .setDeserializerModifier(new CborErasedTypes());
  }

  /** Refuses the type of a codec, whose type arguments a {@code Class} cannot carry. */
  public static void checkRoot(JavaType type) {
    if (isErased(type)) {
      throw new IllegalArgumentException(
          "a codec for %s cannot know the type of its content: wrap it in a case class or data class"
              .formatted(type.getRawClass().getName()));
    }
  }

  @Override
  public BeanDeserializerBuilder updateBuilder(
      DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
    for (var properties = builder.getProperties(); properties.hasNext(); ) {
      SettableBeanProperty property = properties.next();
      if (!property.hasValueDeserializer() && isErased(property.getType())) {
        throw new CodecException(text(bean.getBeanClass(), property.getName()));
      }
    }
    return builder;
  }

  private static boolean isErased(JavaType type) {
    if (type.getValueHandler() != null || type.getTypeHandler() != null) {
      return false; // an annotation says how to read it
    }
    if (type.isContainerType() || type.isReferenceType()) {
      return isErased(type.getContentType())
          || (type.isMapLikeType() && isErased(type.getKeyType()));
    }
    return type.isJavaLangObject()
        || type.getBindings().getTypeParameters().stream().anyMatch(JavaType::isJavaLangObject);
  }

  private static String text(Class<?> type, String field) {
    String remedy =
        CborLanguage.KOTLIN.compiled(type)
            ? "declare a type other than Any"
            : "declare a type other than Any. Scala also erases Long, Int and the like inside of"
                + " other types: write java.lang.Long, or annotate the field with"
                + " @JsonDeserialize(contentAs = classOf[java.lang.Long]), and use keyAs for the"
                + " keys of a map";
    return "the type of \"%s\" in %s is not known at run time, so it could be read as another type: %s"
        .formatted(field, type.getName(), remedy);
  }
}
