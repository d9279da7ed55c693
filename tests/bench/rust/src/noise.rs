//! Letters that bring a record to its average size. A draw gives six: its digits to base 26, the lowest first, counted up from 'a', or down
//! when the draw is negative. Eight draws at a time where the processor can, as in connectors/nexmark/nexmark_noise.cpp.

use crate::random::JavaRandom;

const PER_DRAW: usize = 6;
const AT_ONCE: usize = 8;

type Letters = [u8; AT_ONCE * PER_DRAW];

pub fn noise(random: &mut JavaRandom, length: usize) -> String {
    let mut letters = Vec::with_capacity(length + size_of::<Letters>());
    while letters.len() < length {
        let draws = (length - letters.len()).div_ceil(PER_DRAW).min(AT_ONCE);
        letters.extend_from_slice(&write(random));
        random.skip(draws);
    }
    letters.truncate(length);
    // SAFETY: letters are ASCII.
    unsafe { String::from_utf8_unchecked(letters) }
}

/// Those of the next draws.
fn write(random: &JavaRandom) -> Letters {
    #[cfg(target_arch = "x86_64")]
    if is_x86_feature_detected!("avx2") {
        // SAFETY: the processor can do it.
        return unsafe { avx2::write(random.state) };
    }
    let mut draws = random.clone();
    let mut letters = [0; size_of::<Letters>()];
    for letters in letters.chunks_exact_mut(PER_DRAW) {
        let draw = draws.next(32) as i32;
        let mut digits = draw.unsigned_abs();
        for letter in letters {
            *letter = (b'a' as i32 + (digits % 26) as i32 * if draw < 0 { -1 } else { 1 }) as u8;
            digits /= 26;
        }
    }
    letters
}

#[cfg(target_arch = "x86_64")]
mod avx2 {
    use super::{AT_ONCE, Letters};
    use crate::random::STEPS;
    use std::arch::x86_64::*;

    const CUBE: i64 = 26 * 26 * 26;

    /// Multiplying by this and dropping bits divides.
    const fn inverse(divisor: i64, dropped_bits: u32) -> i64 {
        ((1 << dropped_bits) + divisor - 1) / divisor
    }

    /// How to get from a state to the next eight, in the order in which draws() needs them: multipliers, and increments.
    static NEXT_STEPS: ([u64; AT_ONCE], [u64; AT_ONCE]) = {
        let order = [1, 2, 5, 6, 3, 4, 7, 8];
        let mut steps = ([0; AT_ONCE], [0; AT_ONCE]);
        let mut i = 0;
        while i < AT_ONCE {
            (steps.0[i], steps.1[i]) = STEPS[order[i]];
            i += 1;
        }
        steps
    };

    #[target_feature(enable = "avx2")]
    fn draws(state: u64) -> __m256i {
        let state = _mm256_set1_epi64x(state as i64);
        let next_four = |from: usize| {
            // SAFETY: four numbers are 32 bytes.
            let load = |steps: &[u64]| unsafe { _mm256_loadu_si256(steps[from..from + 4].as_ptr().cast()) };
            let multiplier = load(&NEXT_STEPS.0);
            let low = _mm256_mul_epu32(state, multiplier);
            let high = _mm256_add_epi64(
                _mm256_mul_epu32(_mm256_srli_epi64(state, 32), multiplier),
                _mm256_mul_epu32(state, _mm256_srli_epi64(multiplier, 32)),
            );
            let states = _mm256_add_epi64(_mm256_add_epi64(low, _mm256_slli_epi64(high, 32)), load(&NEXT_STEPS.1));
            _mm256_castsi256_ps(_mm256_srli_epi64(states, 16))
        };
        _mm256_castps_si256(_mm256_shuffle_ps(next_four(0), next_four(4), 0b10001000))
    }

    /// Each draw becomes two numbers of three digits, and they become letters.
    #[target_feature(enable = "avx2")]
    pub fn write(state: u64) -> Letters {
        let all16 = |number: i64| _mm256_set1_epi16(number as i16);
        let all32 = |number: i64| _mm256_set1_epi32(number as i32);
        let draw = draws(state);
        let number = _mm256_abs_epi32(draw);

        let even = _mm256_srli_epi64(_mm256_mul_epu32(number, all32(inverse(CUBE, 45))), 32);
        let odd = _mm256_mul_epu32(_mm256_srli_epi64(number, 32), all32(inverse(CUBE, 45)));
        let rest = _mm256_srli_epi32(_mm256_blend_epi32(even, odd, 0b10101010), 45 - 32);
        let low = _mm256_sub_epi32(number, _mm256_mullo_epi32(rest, all32(CUBE)));
        let beyond = _mm256_srli_epi32(rest, 3);
        let beyond = _mm256_srli_epi32(_mm256_mullo_epi32(beyond, all32(inverse(CUBE / 8, 28))), 28);
        let high = _mm256_sub_epi32(rest, _mm256_mullo_epi32(beyond, all32(CUBE)));
        let threes = _mm256_or_si256(_mm256_slli_epi32(high, 16), low);

        let third = _mm256_srli_epi16(_mm256_mulhi_epu16(threes, all16(inverse(26 * 26, 25))), 25 - 16);
        let twos = _mm256_sub_epi16(threes, _mm256_mullo_epi16(third, all16(26 * 26)));
        let second = _mm256_mulhi_epu16(twos, all16(inverse(26, 16)));
        let first_and_second = _mm256_add_epi16(twos, _mm256_mullo_epi16(second, all16(256 - 26)));

        let direction = _mm256_or_si256(_mm256_srai_epi32(draw, 31), _mm256_set1_epi8(1));
        let a = _mm256_set1_epi8(b'a' as i8);
        let begins = _mm256_add_epi8(a, _mm256_sign_epi8(first_and_second, direction));
        let ends = _mm256_add_epi8(a, _mm256_sign_epi8(third, direction));
        let without_gaps = _mm_setr_epi8(0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, -1, -1, -1, -1);
        let without_gaps = _mm256_broadcastsi128_si256(without_gaps);
        let draws_0145 = _mm256_shuffle_epi8(_mm256_unpacklo_epi16(begins, ends), without_gaps);
        let draws_2367 = _mm256_shuffle_epi8(_mm256_unpackhi_epi16(begins, ends), without_gaps);

        let mut letters = [0; size_of::<Letters>() + 4];
        let mut store = |at: usize, part: __m128i| {
            // SAFETY: at most 36 bytes lie before these 16.
            unsafe { _mm_storeu_si128(letters[at..at + 16].as_mut_ptr().cast(), part) }
        };
        store(0, _mm256_castsi256_si128(draws_0145));
        store(12, _mm256_castsi256_si128(draws_2367));
        store(24, _mm256_extracti128_si256(draws_0145, 1));
        store(36, _mm256_extracti128_si256(draws_2367, 1));
        *letters.first_chunk().unwrap()
    }
}
