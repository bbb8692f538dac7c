import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button, type ButtonProps } from '../../../components/button.tsx'
import { useBackup } from '../../../queries/backup.ts'
import { Saving } from '../saving.tsx'

/** Creates a backup and saves it to a location that the user picks. */
export function MakeBackup({ kind = 'primary' }: { kind?: ButtonProps['kind'] }) {
  const text = useText()
  const now = useClock()
  const { currentState, start } = useBackup()
  return (
    <Saving currentState={currentState}>
      <Button kind={kind} onClick={() => start(`vivim-${new Date(now()).toISOString().slice(0, 10)}.backup`)}>
        {text('settings.backup.make.button')}
      </Button>
    </Saving>
  )
}
