/** Per-request state added to Fastify's request. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Caller } from '../dispatch/dispatch.ts'
import type { Meter } from './metrics.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** `open` until authenticated. */
    caller: Caller
    /** Aborts when the caller's session ends. Null without a session. */
    sessionEnded: AbortSignal | null
    /** Records the request's metrics. Set by its route. */
    meter: Meter | null
    /** The method's name, for logs. */
    methodName: string
    /** The validated host, in lower case. */
    hostName: string
  }
}

/** Creates the abort signal lazily, since most handlers never use it. */
export class HttpRequestContext {
  readonly #request: FastifyRequest
  readonly #reply: FastifyReply
  readonly #stopping: AbortSignal
  #signal: AbortSignal | undefined
  constructor(request: FastifyRequest, reply: FastifyReply, stopping: AbortSignal) {
    this.#request = request
    this.#reply = reply
    this.#stopping = stopping
  }

  get signal(): AbortSignal {
    this.#signal ??= this.#make()
    return this.#signal
  }

  #make(): AbortSignal {
    const gone = new AbortController()
    const answer = this.#reply.raw
    answer.once('close', () => {
      if (!answer.writableFinished) gone.abort()
    })
    if (answer.destroyed) gone.abort()
    const ended = this.#request.sessionEnded
    return AbortSignal.any(ended ? [gone.signal, ended, this.#stopping] : [gone.signal, this.#stopping])
  }
}
