import { useState } from 'react'
import { computers } from '../../../node-core/contract/api/computers.ts'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { Button } from '../../components/button.tsx'
import { Checkbox } from '../../components/forms/fields.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/write.ts'
import { useText } from '../language/language.tsx'
import { useCapability } from '../session/session-context.tsx'
import css from './new-devices.module.css'

/** Says that the home node is away, and offers to move its role to this computer. */
export default function HomeAway({ name }: { name: string }) {
  const text = useText()
  const [remembered, setRemembered] = useState(false)
  const maySwitch = useCapability('admin')
  const takeOver = useWrite(async (call) => {
    await call(delivery['delivery.set-home'], {})
    if (remembered) await call(computers['computers.remember'], { remembered })
  })
  return (
    <div className={css.news} role="status">
      <Notice kind="warning">
        <p>{text('repair.home.away', { name })}</p>
        {maySwitch && (
          <div className={css.actions}>
            <Button aria-busy={takeOver.isPending} onClick={() => takeOver.run()}>
              {text('social.network.home')}
            </Button>
            <Checkbox label={text('repair.home.remember')} checked={remembered} onChange={() => setRemembered(!remembered)} />
          </div>
        )}
        <ErrorNotice error={takeOver.error} />
      </Notice>
    </div>
  )
}
