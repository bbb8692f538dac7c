/** The ways in which reading a site fails. After a refusal, the extension makes no further request. */
import type { StopReason } from '../../node-core/contract/capture.ts'

/** `retryAfterMs` is absent if the site named no time. */
export type Refusal = { fault: 'challenge' } | { fault: 'rate-limit'; retryAfterMs?: number }
export type SiteFault = StopReason | Refusal['fault'] | 'no-conversation' | 'temporary' | 'unfinished'

export class SiteError extends Error {
  readonly fault: SiteFault
  readonly refusal: Refusal | undefined
  constructor(cause: Exclude<SiteFault, Refusal['fault']> | Refusal) {
    const fault = typeof cause === 'string' ? cause : cause.fault
    super(fault)
    this.fault = fault
    this.refusal = typeof cause === 'string' ? undefined : cause
  }
}

export function refusalIn({ status, headers }: Response): Refusal | undefined {
  if (headers.has('cf-mitigated') || headers.has('x-amzn-waf-action')) return { fault: 'challenge' }
  if (status !== 429) return undefined
  // The header holds seconds or a date.
  const told = headers.get('retry-after')?.trim() ?? ''
  const retryAfterMs = /^\d+(?:\.\d+)?$/.test(told) ? Number(told) * 1000 : Date.parse(told) - Date.now()
  return { fault: 'rate-limit', ...(retryAfterMs > 0 && { retryAfterMs }) }
}
