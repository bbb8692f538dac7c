/** Sketches of the phone's screens on which the certificate is installed. */
import { Download, File, type LucideIcon, ShieldCheck, ToggleRight } from 'lucide-react'
import { useState } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { Tabs } from '../../../components/social/controls.tsx'
import css from './trust-pictures.module.css'

const FILE = 'vivim-root.crt'
const SETTINGS_PATH = ' › '

/** A step without a `title` is a path through the phone's settings, whose last parts name the screen and the row. */
interface Step {
  readonly number: 1 | 2 | 3
  readonly icon: LucideIcon
  readonly title?: string
  readonly row?: string
}
const steps: Record<'ios' | 'android', readonly Step[]> = {
  ios: [
    { number: 1, icon: Download, title: 'Safari', row: FILE },
    { number: 2, icon: ShieldCheck, row: 'VIVIM' },
    { number: 3, icon: ToggleRight, row: 'VIVIM' },
  ],
  android: [
    { number: 1, icon: Download, title: 'Chrome', row: FILE },
    { number: 2, icon: ShieldCheck },
    { number: 3, icon: File, title: '', row: FILE },
  ],
}

export function TrustPictures() {
  const text = useText()
  const [system, setSystem] = useState<keyof typeof steps>('ios')
  return (
    <>
      <Tabs<keyof typeof steps>
        tabs={[
          ['ios', 'iPhone, iPad'],
          ['android', 'Android'],
        ]}
        chosen={system}
        choose={setSystem}
      />
      <ol className={css.steps}>
        {steps[system].map(({ number, icon: Icon, title, row }) => {
          const caption = text(`devices.trust.${system}.${number}`)
          const path = caption.split(SETTINGS_PATH)
          const label = row ?? path.pop()
          return (
            <li key={number}>
              <div className={css.phone} data-system={system} aria-hidden>
                <b>{title ?? path.at(-1)}</b>
                <i />
                <span>
                  <bdi>{label}</bdi>
                  <Icon size={16} />
                </span>
                <i />
              </div>
              <p>{caption}</p>
            </li>
          )
        })}
      </ol>
    </>
  )
}
