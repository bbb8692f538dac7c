const PERIOD_MS = 3000

/** Plays a two-note ring until the returned function is called. Browsers keep it silent before the first click on the page. */
export function playRingtone(): () => void {
  const audio = new AudioContext()
  function ring(): void {
    if (audio.state !== 'running') return
    for (const [index, frequency] of [660, 880, 660, 880].entries()) {
      const start = audio.currentTime + index * 0.25
      const volume = new GainNode(audio)
      volume.gain.setValueAtTime(0.15, start).exponentialRampToValueAtTime(0.001, start + 0.24)
      const tone = new OscillatorNode(audio, { frequency })
      tone.connect(volume).connect(audio.destination)
      tone.start(start)
      tone.stop(start + 0.25)
    }
  }
  audio.addEventListener('statechange', ring)
  ring()
  const timer = setInterval(ring, PERIOD_MS)
  return () => {
    clearInterval(timer)
    void audio.close()
  }
}
