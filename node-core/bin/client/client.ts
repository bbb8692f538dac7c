/** The node client used by commands, for both remote and in-process nodes. */
import type { z } from 'zod'
import type { Api } from '../../contract/api/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Kind, Method } from '../../contract/method.ts'
import { loadMethod } from './methods.ts'

/** The names of the methods of one kind. */
export type Named<K extends Kind> = { [Name in keyof Api]: Api[Name]['kind'] extends K ? Name : never }[keyof Api]
export type InputOf<Name extends keyof Api> = z.input<Api[Name]['input']>
export type OutputOf<Name extends keyof Api> = z.output<Api[Name]['output']>

export interface Downloaded {
  /** Size in bytes, if known. */
  readonly size: number | undefined
  readonly bytes: AsyncIterable<Uint8Array>
}

/** All methods throw `VivimError` and validate responses against the contract. */
export interface NodeClient extends AsyncDisposable {
  /** True if the node runs in another process, with its port and the network. */
  readonly remote: boolean
  call<Name extends Named<'json'>>(name: Name, input: InputOf<Name>, signal?: AbortSignal): Promise<OutputOf<Name>>
  upload<Name extends Named<'upload'>>(
    name: Name,
    input: InputOf<Name>,
    bytes: AsyncIterable<Uint8Array>,
    signal?: AbortSignal,
  ): Promise<OutputOf<Name>>
  download<Name extends Named<'download'>>(name: Name, input: InputOf<Name>, signal?: AbortSignal): Promise<Downloaded>
  events<Name extends Named<'events'>>(name: Name, input: InputOf<Name>, signal?: AbortSignal): AsyncIterable<OutputOf<Name>>
}

/** Validates a response against the method's schema. Error: `internal`, typically when the node runs another version. */
export async function parseOutput<Name extends keyof Api>(name: Name, answer: unknown): Promise<OutputOf<Name>> {
  const method: Method = await loadMethod(name)
  // A command parses few answers, so compiling a parser costs more than it saves.
  const result = method.output.safeParse(answer, { jitless: true })
  if (!result.success) {
    throw new VivimError('internal', 'Unexpected response: the node may be running another version. Restart it.', {
      cause: result.error,
    })
  }
  // Safe cast: this is the method's schema, but the lookup by name loses its type.
  return result.data as OutputOf<Name>
}
