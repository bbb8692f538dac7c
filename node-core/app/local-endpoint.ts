import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Config } from '../config/config.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'

/** Sees each request on the local socket before the API does. Returns whether it answers the request. */
export type LocalEndpoint = (
  request: IncomingMessage,
  response: ServerResponse,
  node: { dispatch: Dispatch; config: Config; isClosing(): boolean; hasHttp(): boolean },
) => boolean
