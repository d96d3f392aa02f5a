/** Creates the client of a saver or a store. */

import { adapterNamespace, Statehouse, type StatehouseOptions } from "statehouse-client";

/** The options of the client, or an existing client. */
export interface ConnectionOptions extends StatehouseOptions {
  /** An existing client. Of the client options, only `namespace`, `timeline`, `timeoutMs` and `actor` apply to it. */
  client?: Statehouse | undefined;
}

/** The default namespace also applies to an existing client, because threads must not share a namespace with other agents. */
export function connect({ client, ...given }: ConnectionOptions, defaultNamespace: string): Statehouse {
  const options = { ...given, namespace: adapterNamespace(client, given.namespace, defaultNamespace) };
  return client?.with(options) ?? new Statehouse(options);
}

/** Returns the namespace in which a middleware records runs: that of the existing client, or the default of a new one. */
export function runsNamespace({ client, ...given }: ConnectionOptions): string {
  return (client ?? new Statehouse({ ...given, namespace: undefined })).erasures.namespace;
}
