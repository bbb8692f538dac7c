export type { DamageChecks } from './checks.ts'
export { describeDamage } from './describe.ts'
