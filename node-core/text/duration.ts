/** Formats the length of a time difference in one rounded unit, such as “90 minutes” or “32 days”. The sign is ignored. */
export function approximateDuration(milliseconds: number, locale = 'en'): string {
  const minutes = Math.round(Math.abs(milliseconds) / 60_000)
  const [unit, size] = minutes < 120 ? ['minute', 1] : minutes < 2880 ? ['hour', 60] : ['day', 1440]
  return Math.round(minutes / size).toLocaleString(locale, { style: 'unit', unit, unitDisplay: 'long' })
}
