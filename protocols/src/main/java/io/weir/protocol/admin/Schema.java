package io.weir.protocol.admin;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** What {@code openapi.json} says about a record or a component, besides its type and its Javadoc. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT})
public @interface Schema {
    /** Generated clients name their class after it. By default, it is the record's name without {@code Report} or {@code View}. */
    String name() default "";

    /** Such as {@code date-time}. Not for a text that may be empty. */
    String format() default "";

    /** All values of a text. Generated clients reject any other. */
    String[] values() default {};
}
