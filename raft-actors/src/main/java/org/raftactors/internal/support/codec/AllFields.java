package org.raftactors.internal.support.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;

/**
 * Writes each field of a {@link JacksonMessage}, unless its own annotation leaves it out. The
 * application's factory makes the mapper, and may let it omit empty values, without which the
 * message would be refused. {@code reference.conf} names this class.
 */
public final class AllFields extends SimpleModule {

  private static final long serialVersionUID = 1L;

  /** Called by Pekko. */
  public AllFields() {
    super(AllFields.class.getName());
  }

  @Override
  public void setupModule(SetupContext context) {
    context.appendAnnotationIntrospector(new Included());
  }

  private static final class Included extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
      return JsonInclude.Value.construct(Include.ALWAYS, Include.ALWAYS);
    }
  }
}
