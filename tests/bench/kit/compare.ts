/** Measures a rate and its baseline in turn, after one round of warming up. */
import { type Figures, median, printFigures, rounded } from './figures.ts'

/** Processes `size` units and returns the time taken. */
type Run = () => Promise<{ milliseconds: number }>

export async function compareRates(
  { rounds, atLeast, ...figures }: Pick<Figures, 'name' | 'size' | 'unit'> & { rounds: number; atLeast: number },
  runs: { ours: Run; limit: Run },
): Promise<void> {
  const rates = { ours: [] as number[], limit: [] as number[] }
  for (let round = 0; round <= rounds; round++)
    for (const side of ['ours', 'limit'] as const) {
      const { milliseconds } = await runs[side]()
      if (round > 0) rates[side].push(rounded((figures.size * 1000) / milliseconds))
    }
  const [ours, limit] = [median(rates.ours), median(rates.limit)]
  printFigures({ ...figures, ours, limit, target: `≥ ${atLeast} of the baseline`, ok: ours >= atLeast * limit, details: rates })
}
