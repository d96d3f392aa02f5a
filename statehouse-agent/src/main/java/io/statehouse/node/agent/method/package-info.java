/** The building blocks of agent methods: parameters, documents and results. */
@NullMarked
package io.statehouse.node.agent.method;

import org.jspecify.annotations.NullMarked;
