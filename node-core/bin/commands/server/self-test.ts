/** `vivim self-test`: checks that this installation works on this system. */
import { formatSelfTest } from '../../../contract/self-test.ts'
import { command } from '../../cli/arguments.ts'

export const selfTestCommand = command({
  name: 'self-test',
  summary: 'checks that this installation works, without touching your data',
  examples: [['self-test', 'prints a report that holds no private data']],
  more: 'It uses a temporary folder, and contacts no other computer. Exit code 1: a part failed.',
  async run({ context: { terminal, signal, programFolder } }) {
    const { selfTest } = await import('../../self-test/self-test.ts')
    const report = await selfTest(programFolder, signal)
    if (terminal.json) terminal.printJson(report)
    else terminal.print(formatSelfTest(report))
    return report.ok ? 0 : 1
  },
})
