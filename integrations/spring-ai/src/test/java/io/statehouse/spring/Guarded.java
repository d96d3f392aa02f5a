package io.statehouse.spring;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands in for the starter's annotation, which this module knows only by its name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Guarded {}
