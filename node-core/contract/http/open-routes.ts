/** Routes outside the method table: docs, identity, health and metrics. Used by the HTTP server and the OpenAPI document. */
import { apiRoot } from '../method.ts'

export interface OpenRoute {
  /** `{field}` stands for a DID. */
  readonly path: string
  /** Query parameters and their descriptions. */
  readonly query?: Readonly<Record<string, string>>
  readonly summary: string
  /** Describes any access restriction. */
  readonly readers?: string
  readonly mediaType: string
  /** An example of a successful JSON response. */
  readonly example?: Readonly<Record<string, string>>
  readonly errors: readonly ('unavailable' | 'forbidden' | 'not-found')[]
}

export const openRoutes = {
  'openapi': {
    path: `${apiRoot}/openapi.json`,
    summary: 'This document.',
    mediaType: 'application/json',
    errors: [],
  },
  'docs': { path: `${apiRoot}/docs`, summary: 'The API reference as an HTML page.', mediaType: 'text/html', errors: [] },
  'healthz': {
    path: '/healthz',
    summary: 'Liveness check.',
    mediaType: 'application/json',
    example: { status: 'ok' },
    errors: [],
  },
  'readyz': {
    path: '/readyz',
    summary: 'Readiness check.',
    mediaType: 'application/json',
    example: { status: 'ready' },
    errors: ['unavailable'],
  },
  'did': {
    path: '/.well-known/did.json',
    summary: 'This node’s did:web document for the requested host.',
    mediaType: 'application/json',
    errors: [],
  },
  'actor-did': {
    path: '/actor/{did}/did.json',
    summary: 'The DID document of an account of this node.',
    mediaType: 'application/json',
    errors: ['not-found'],
  },
  'account-record': {
    path: '/.well-known/vivim',
    query: { did: 'The account.' },
    summary: 'An account’s published record: signed DAG-CBOR in base64url, with a summary of its main fields.',
    mediaType: 'application/json',
    errors: ['not-found'],
  },
  'metrics': {
    path: '/metrics',
    summary: 'Prometheus metrics.',
    readers: 'Direct local requests, or any request with the metricsToken setting sent as “Authorization: Bearer …”.',
    mediaType: 'text/plain',
    errors: ['forbidden'],
  },
} as const satisfies Record<string, OpenRoute>
